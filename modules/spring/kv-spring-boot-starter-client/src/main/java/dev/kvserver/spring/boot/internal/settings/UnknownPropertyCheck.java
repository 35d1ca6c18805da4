package dev.kvserver.spring.boot.internal.settings;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import dev.kvserver.spring.boot.internal.embedded.BootstrapServer;
import dev.kvserver.spring.boot.internal.support.InvalidPropertiesException;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.jspecify.annotations.Nullable;

import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.context.properties.bind.BindContext;
import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.ConfigurationProperty;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName.Form;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.context.properties.source.IterableConfigurationPropertySource;
import org.springframework.boot.env.ConfigTreePropertySource;
import org.springframework.boot.origin.Origin;
import org.springframework.core.env.EnumerablePropertySource;
import org.springframework.core.env.Environment;
import org.springframework.core.env.SystemEnvironmentPropertySource;
import org.springframework.util.StringUtils;

/**
 * Rejects unknown properties, as etcd rejects unknown flags: with a misspelled data
 * directory, for example, the data would be kept in memory. Unknown environment variables
 * only cause a warning, as in etcd, since they may belong to other programs.
 */
public final class UnknownPropertyCheck implements BeanFactoryPostProcessor {

	private static final Log logger = LogFactory.getLog(UnknownPropertyCheck.class);

	/** Variables that Kubernetes sets for a service named {@code kv-server}. */
	private static final Pattern KUBERNETES_VARIABLE = Pattern.compile(".*_(SERVICE_HOST|SERVICE_PORT.*|PORT_\\d+_.*)");

	private static final Pattern SERVER_PROPERTY = Pattern.compile("(?i)kv[._](server|cluster|backup|console)[._].*");

	private final Environment environment;

	public UnknownPropertyCheck(Environment environment) {
		this.environment = environment;
	}

	@Override
	public void postProcessBeanFactory(ConfigurableListableBeanFactory factory) {
		Iterable<ConfigurationPropertySource> sources = ConfigurationPropertySources.get(this.environment);
		if (BootstrapServer.Provider.find() == null && ServerMode.of(this.environment).hasServer()) {
			sources.forEach(UnknownPropertyCheck::rejectServerProperties);
		}
		KnownProperties known = new KnownProperties();
		Collection<ConfigurationPropertyName> objects = check(sources, known);
		for (ConfigurationPropertySource source : sources) {
			if (source.getUnderlyingSource() instanceof SystemEnvironmentPropertySource variables) {
				warn(variables, known, objects);
			}
			else if (source.getUnderlyingSource() instanceof EnumerablePropertySource<?> properties) {
				checkMisplacedVariables(properties, sources, known, objects);
			}
		}
		SecretProperties.warnAboutVariables(Binder.get(this.environment));
	}

	/**
	 * Spring only maps a name such as {@code KV_SERVER_NAME} to its property if it is an
	 * environment variable. A file of variables only causes a warning, since it may also
	 * be meant for Compose or for the placeholders of another profile.
	 */
	private static void checkMisplacedVariables(EnumerablePropertySource<?> properties,
			Iterable<ConfigurationPropertySource> sources, KnownProperties known,
			Collection<ConfigurationPropertyName> objects) {
		for (String name : properties.getPropertyNames()) {
			if (StringUtils.startsWithIgnoreCase(name, "KV_") && isVariable(name, known, objects)
					&& !isUsed(name, sources)) {
				String problem = "'" + name + "' in " + properties.getName()
						+ " has no effect, since only an environment variable can have such a name.";
				String action = "Give it the name of its property, with dots and in lower case, or refer to it with "
						+ "the placeholder '${" + name + "}'.";
				if (properties instanceof ConfigTreePropertySource) {
					throw new InvalidPropertiesException(problem, action);
				}
				logger.warn(problem + " " + action);
			}
		}
	}

	/** Whether a name is also an environment variable, or occurs in a placeholder. */
	private static boolean isUsed(String name, Iterable<ConfigurationPropertySource> sources) {
		Pattern placeholder = Pattern.compile(Pattern.quote("${" + name) + "[:}]");
		for (ConfigurationPropertySource source : sources) {
			if (source.getUnderlyingSource() instanceof EnumerablePropertySource<?> properties
					&& !(properties instanceof ConfigTreePropertySource)
					&& ((properties instanceof SystemEnvironmentPropertySource && properties.containsProperty(name))
							|| Stream.of(properties.getPropertyNames())
								.anyMatch((each) -> placeholder.matcher(String.valueOf(properties.getProperty(each)))
									.find()))) {
				return true;
			}
		}
		return false;
	}

	private static boolean isVariable(String name, KnownProperties known,
			Collection<ConfigurationPropertyName> objects) {
		return known.containsVariable(name.replaceFirst("_\\d+_?$", ""), objects);
	}

	private static void rejectServerProperties(ConfigurationPropertySource source) {
		String problem = "'%s' configures the embedded KV server, which this application does not contain.";
		String action = "Add 'dev.kvserver:kv-spring-boot-starter' to run the server. Otherwise remove the setting, "
				+ "or set 'kv.server.mode=external' to ignore all settings of the server.";
		if (source.getUnderlyingSource() instanceof SystemEnvironmentPropertySource variables) {
			Stream.of(variables.getPropertyNames())
				.filter((name) -> SERVER_PROPERTY.matcher(name).matches() && !isServiceLink(name, variables))
				.forEach((name) -> logger.warn(problem.formatted(name) + " " + action));
		}
		else if (source instanceof IterableConfigurationPropertySource properties) {
			for (ConfigurationPropertyName name : properties) {
				if (SERVER_PROPERTY.matcher(name.toString()).matches()) {
					throw new InvalidPropertiesException(problem.formatted(name), action);
				}
			}
		}
	}

	/** Checks the properties of a binder, before there is a context. */
	public static void check(Binder binder) {
		binder.bind("kv", Bindable.of(String.class), new BindHandler() {

			@Override
			public <T> @Nullable Bindable<T> onStart(ConfigurationPropertyName name, Bindable<T> target,
					BindContext context) {
				// A binder has no other way to provide its sources.
				check(context.getSources(), new KnownProperties());
				return null;
			}

		});
	}

	/**
	 * Checks the sources, and returns the map entries and list elements that they define.
	 * Environment variables are skipped.
	 */
	private static Collection<ConfigurationPropertyName> check(Iterable<ConfigurationPropertySource> sources,
			KnownProperties known) {
		List<ConfigurationPropertyName> objects = new ArrayList<>();
		List<UnknownPropertyException.Unknown> unknown = new ArrayList<>();
		for (ConfigurationPropertySource source : sources) {
			if (source instanceof IterableConfigurationPropertySource properties
					&& !(source.getUnderlyingSource() instanceof SystemEnvironmentPropertySource)) {
				requireUnchangedKeys(source, known);
				if (Sources.isYaml(source)) {
					properties.stream()
						.filter(known::hasConvertedKey)
						.forEach(UnknownPropertyCheck::rejectConvertedKey);
				}
				properties.stream()
					.filter((name) -> isUnknown(name, known) && !isEmptySection(name, source, known))
					.map((name) -> new UnknownPropertyException.Unknown(name.toString(), known.nearest(name),
							Origin.from(source.getConfigurationProperty(name))))
					.forEach(unknown::add);
				properties.stream().map(known::object).filter(Objects::nonNull).forEach(objects::add);
			}
		}
		if (!unknown.isEmpty()) {
			throw new UnknownPropertyException(unknown);
		}
		requireDistinct(objects);
		return objects;
	}

	private static void requireUnchangedKeys(ConfigurationPropertySource source, KnownProperties known) {
		if (source.getUnderlyingSource() instanceof EnumerablePropertySource<?> properties) {
			for (String name : properties.getPropertyNames()) {
				String right = known.isInGroup(name) ? known.withKeyInBrackets(name) : null;
				if (right != null) {
					throw new InvalidPropertiesException(
							"Spring Boot would drop characters from the name in '" + name + "'.",
							"Put the name in brackets: '" + right + "'. In YAML, the brackets need quotes around "
									+ "them. In a properties file, put a backslash before a colon or a space.");
				}
			}
		}
	}

	private static void rejectConvertedKey(ConfigurationPropertyName name) {
		throw new InvalidPropertiesException(
				"The name in brackets in '" + name + "' was read as a number or a boolean, which can change it.",
				"Put that name in quotes, without brackets, as in \"007\".");
	}

	private static boolean isEmptySection(ConfigurationPropertyName name, ConfigurationPropertySource source,
			KnownProperties known) {
		ConfigurationProperty property = source.getConfigurationProperty(name);
		return known.isSection(name) && property != null && property.getValue().toString().isBlank();
	}

	/**
	 * Rejects map keys that relaxed binding treats as equal. Two users with such names
	 * would get the same password or roles.
	 */
	private static void requireDistinct(List<ConfigurationPropertyName> objects) {
		Map<String, String> spellings = new HashMap<>();
		for (ConfigurationPropertyName object : objects) {
			String key = object.getLastElement(Form.ORIGINAL);
			String other = spellings.putIfAbsent(object.getParent() + KnownProperties.plain(key), key);
			if (other != null && !other.equals(key)) {
				throw new InvalidPropertiesException(
						"The names '%s' and '%s' in '%s' only differ in case or punctuation.".formatted(other, key,
								object.getParent()),
						"Rename one of them, or spell them the same.");
			}
		}
	}

	private static boolean isUnknown(ConfigurationPropertyName name, KnownProperties known) {
		ConfigurationPropertyName property = (!name.isEmpty() && name.isNumericIndex(name.getNumberOfElements() - 1))
				? name.getParent() : name;
		return isKvProperty(name.toString(), known) && !known.contains(property);
	}

	private static boolean isKvProperty(String name, KnownProperties known) {
		return known.isInGroup(name) || known.lacksServer(name);
	}

	/** Users also try {@code KV_SERVER_PORT}, but only Kubernetes sets it to a URL. */
	private static boolean isServiceLink(String name, SystemEnvironmentPropertySource variables) {
		return KUBERNETES_VARIABLE.matcher(name).matches() || (name.endsWith("_PORT")
				&& String.valueOf(variables.getProperty(name)).matches("(tcp|udp|sctp)://.*"));
	}

	private static void warn(SystemEnvironmentPropertySource variables, KnownProperties known,
			Collection<ConfigurationPropertyName> objects) {
		for (String name : variables.getPropertyNames()) {
			if (isKvProperty(name, known) && !isServiceLink(name, variables) && !isVariable(name, known, objects)) {
				logger.warn("The environment variable " + name
						+ " does not correspond to a property of the KV server. The nearest is '" + known.nearest(name)
						+ "'");
			}
		}
	}

}
