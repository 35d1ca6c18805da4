package dev.kvserver.spring.boot.internal.settings;

import static java.util.Objects.requireNonNullElse;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

import dev.kvserver.spring.boot.internal.support.InvalidPropertiesException;
import dev.kvserver.spring.boot.internal.support.KvPropertyGroup;
import dev.kvserver.spring.boot.internal.support.TrainingRun;
import org.jspecify.annotations.Nullable;

import org.springframework.beans.BeanUtils;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.boot.context.properties.ConfigurationPropertiesBindHandlerAdvisor;
import org.springframework.boot.context.properties.bind.AbstractBindHandler;
import org.springframework.boot.context.properties.bind.BindContext;
import org.springframework.boot.context.properties.bind.BindException;
import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.boot.context.properties.bind.BindResult;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Bindable.BindRestriction;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.ConfigurationProperty;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;
import org.springframework.context.annotation.Role;
import org.springframework.core.NestedExceptionUtils;
import org.springframework.core.convert.ConverterNotFoundException;
import org.springframework.util.Assert;
import org.springframework.util.StringUtils;
import org.springframework.util.unit.DataSize;

/**
 * Applies the {@link SourceRules} and the {@link ValueRules} while Spring binds our
 * properties. Beans get it from the {@link Advisor}, and all other code reads a
 * {@code kv} property with the static methods. An instance serves one binding.
 */
public final class KvBindHandler extends AbstractBindHandler {

	/**
	 * The property with which a test says that it can do without the variables of the
	 * {@link Treatment#DEPLOYMENT_ONLY} properties.
	 */
	public static final String OPTIONAL_VARIABLES = "kv.test.optional-variables";

	/** A training run usually has no variables of the deployment. */
	private static final String OPTIONAL_IN_TRAINING = "kv\\.(?!server\\.(auth|mode)).*";

	private static final Set<String> DECLARATIONS = Set.of("kv.server.auth.users", "kv.server.auth.roles");

	/** Null unless the properties are read to import configuration. */
	private final @Nullable Import early;

	/** Whether the object is ours. Properties of the application are left alone. */
	private boolean applies;

	/** All sources. Within a list, the context only has the source of that list. */
	private Iterable<ConfigurationPropertySource> sources = List.of();

	private KvBindHandler(BindHandler parent, boolean applies, @Nullable Import early) {
		super(parent);
		this.applies = applies;
		this.early = early;
	}

	/**
	 * Binds a property, which is unbound if it is empty.
	 * @throws InvalidPropertiesException if the value breaks a rule
	 */
	public static <T> BindResult<T> bind(Binder binder, String name, Class<T> type) {
		return unwrapping(() -> binder.bind(name, Bindable.of(type), new KvBindHandler(DEFAULT, true, null)));
	}

	/** Like {@link #bind}, for a group of properties. */
	public static <T> T bindOrCreate(Binder binder, String name, Class<T> type) {
		return unwrapping(() -> binder.bindOrCreate(name, Bindable.of(type), new KvBindHandler(DEFAULT, true, null)));
	}

	/**
	 * Like {@link #bindOrCreate}, while configuration is imported. The files of profiles
	 * have not been read yet, and the declared users and roles are ignored.
	 * @param decryption the handler of the bootstrap context, with which libraries
	 * decrypt values until they have processed the environment
	 * @param needed the treatments of the properties that the import needs. The others
	 * stay unset if a placeholder has no value yet
	 */
	public static <T> T bindForImport(Binder binder, BindHandler decryption, String name, Class<T> type,
			Treatment... needed) {
		try {
			return unwrapping(() -> binder.bindOrCreate(name, Bindable.of(type),
					new KvBindHandler(decryption, true, new Import(decryption, List.of(needed)))));
		}
		catch (ValueRules.UnresolvedException ex) {
			throw new InvalidPropertiesException(ex.problem(), ex.action()
					+ " The import of configuration needs this property, so the files of profiles come too late.");
		}
	}

	private static <T> T unwrapping(Supplier<T> binding) {
		try {
			return binding.get();
		}
		catch (BindException ex) {
			throw (ex.getCause() instanceof InvalidPropertiesException invalid) ? invalid : ex;
		}
	}

	@Override
	public <T> @Nullable Bindable<T> onStart(ConfigurationPropertyName name, Bindable<T> target, BindContext context) {
		Class<?> type = target.getType().toClass();
		if (context.getDepth() == 0) {
			this.applies |= KvPropertyGroup.class.isAssignableFrom(type);
			this.sources = context.getSources();
		}
		if (!this.applies) {
			return super.onStart(name, target, context);
		}
		// Without authentication, the variables of the passwords do not have to be set.
		if (DECLARATIONS.contains(name.toString()) && !(this.early == null
				&& bind(context.getBinder(), "kv.server.auth.enabled", Boolean.class).orElseGet(() -> true))) {
			return null;
		}
		if (isValue(type) || type == List.class) {
			// Code may read a single property as text, only to see whether it is set.
			Class<?> declared = (context.getDepth() == 0 && type == String.class) ? Object.class : type;
			new SourceRules(name, declared, this.sources).check(context.getSources());
		}
		if (type == List.class) {
			// Hide the default, which the binder would clear for an empty value.
			return super.onStart(name, Bindable.<T>of(target.getType()).withAnnotations(target.getAnnotations()),
					context);
		}
		boolean emptySection = !isValue(type) && isBlank(name, context);
		return super.onStart(name,
				emptySection ? target.withBindRestrictions(BindRestriction.NO_DIRECT_PROPERTY) : target, context);
	}

	private static boolean isValue(Class<?> type) {
		return BeanUtils.isSimpleValueType(type) || type == DataSize.class || type == Duration.class;
	}

	private static boolean isBlank(ConfigurationPropertyName name, BindContext context) {
		return context.getBinder().bind(name, Bindable.of(String.class)).map(String::isBlank).orElseGet(() -> false);
	}

	@Override
	public @Nullable Object onSuccess(ConfigurationPropertyName name, Bindable<?> target, BindContext context,
			Object result) {
		if (this.early != null) {
			// The rules apply to the plain text, which beans get from the environment.
			Object plain = decrypted(name, target, context, result);
			return (plain != null) ? clean(name, context, plain) : null;
		}
		Object value = this.applies ? clean(name, context, result) : result;
		return (value != null) ? super.onSuccess(name, target, context, value) : null;
	}

	private @Nullable Object decrypted(ConfigurationPropertyName name, Bindable<?> target, BindContext context,
			Object result) {
		// A list that is encrypted as a whole has been bound as a single item.
		if (result instanceof List<?> items && items.size() == 1 && items.getFirst() instanceof String item
				&& super.onSuccess(name, Bindable.of(String.class), context, item) instanceof String plain
				&& !plain.equals(item)) {
			return List.of(StringUtils.commaDelimitedListToStringArray(plain));
		}
		return super.onSuccess(name, target, context, result);
	}

	private @Nullable Object clean(ConfigurationPropertyName name, BindContext context, Object result) {
		ConfigurationProperty property = context.getConfigurationProperty();
		ValueRules rules = (property != null && property.getName().equals(name))
				? new ValueRules(property, this.sources) : null;
		return switch (result) {
			case String text when rules != null -> {
				String clean = rules.clean(text);
				// The binder would take a missing item for the end of its list.
				yield (clean.isEmpty() && !isItem(name) && !DeclaredSettings.has(name, Treatment.KEEPS_EMPTY)) ? null
						: clean;
			}
			case List<?> items -> items(name, items, rules);
			case Map<?, ?> entries -> withVariables(name, entries, context.getBinder());
			default -> result;
		};
	}

	/**
	 * Skips empty items. A list that only has such items is refused, since it would
	 * otherwise be unset, which can lift a restriction or turn encryption off.
	 * @param rules null if each item is a property of its own, and is thus clean already
	 */
	private static @Nullable List<?> items(ConfigurationPropertyName name, List<?> items, @Nullable ValueRules rules) {
		List<Object> clean = new ArrayList<>();
		for (Object item : items) {
			clean
				.add((rules != null && item instanceof String text) ? rules.clean(text) : requireNonNullElse(item, ""));
		}
		if (rules != null && clean.equals(List.of(""))) {
			clean.clear();
		}
		if (DeclaredSettings.has(name, Treatment.KEEPS_EMPTY)) {
			return clean;
		}
		if (clean.removeIf(""::equals) && clean.isEmpty()) {
			throw new InvalidPropertiesException("The list '" + name + "' only has empty items.",
					"Give them a value, or remove the list.");
		}
		return clean.isEmpty() ? null : clean;
	}

	/**
	 * Applies each entry that comes from environment variables to the entry that it is
	 * meant for. Spring binds {@code ..._MYAPP_PASSWORD} to {@code myapp}, and not to
	 * {@code my-app}. The keys of files cannot be that similar, as
	 * {@link UnknownPropertyCheck} ensures.
	 */
	private static Map<?, ?> withVariables(ConfigurationPropertyName name, Map<?, ?> entries, Binder binder) {
		for (Object key : List.copyOf(entries.keySet())) {
			String plain = KnownProperties.plain(key.toString());
			Object entry = entries.get(key);
			if (entry != null && !isValue(entry.getClass()) && !plain.equals(key) && entries.remove(plain) != null) {
				binder.bind(name.append("[" + plain + "]"), Bindable.ofInstance(entry),
						new KvBindHandler(DEFAULT, true, null));
			}
		}
		return entries;
	}

	@Override
	public @Nullable Object onFailure(ConfigurationPropertyName name, Bindable<?> target, BindContext context,
			Exception error) throws Exception {
		if (!this.applies) {
			return super.onFailure(name, target, context, error);
		}
		try {
			return convertible(name, target, context, error);
		}
		catch (ValueRules.UnresolvedException | BindException ex) {
			if (NestedExceptionUtils.getMostSpecificCause(ex) instanceof ValueRules.UnresolvedException unresolved
					&& !isItem(name) && isOptional(unresolved.property(), context.getBinder())) {
				return null;
			}
			throw ex;
		}
	}

	private boolean isOptional(ConfigurationPropertyName name, Binder binder) {
		if (this.early != null && !this.early.needs(name)) {
			return true;
		}
		if (TrainingRun.isActive()) {
			return name.toString().matches(OPTIONAL_IN_TRAINING);
		}
		return DeclaredSettings.has(name, Treatment.DEPLOYMENT_ONLY)
				&& binder.bind(OPTIONAL_VARIABLES, Boolean.class).orElseGet(() -> false);
	}

	private static boolean isItem(ConfigurationPropertyName name) {
		return name.isNumericIndex(name.getNumberOfElements() - 1);
	}

	/** Returns a clean text for the binder, which could not convert the original one. */
	private @Nullable Object convertible(ConfigurationPropertyName name, Bindable<?> target, BindContext context,
			Exception error) throws Exception {
		BindHandler decryption = (this.early != null) ? this.early.decryption() : DEFAULT;
		String text = (error instanceof BindException || error instanceof InvalidPropertiesException) ? null
				: context.getBinder().bind(name, Bindable.of(String.class), decryption).orElse(null);
		if (text != null && text.isBlank()) {
			return null;
		}
		ConfigurationProperty property = context.getConfigurationProperty();
		Class<?> type = target.getType().toClass();
		// Spring has no converter for some numbers of YAML, but has one for their text.
		if (text == null || property == null || (error instanceof ConverterNotFoundException && !isValue(type))) {
			return super.onFailure(name, target, context, error);
		}
		String clean = new ValueRules(property, this.sources).clean(text);
		if (type.isEnum()) {
			return constant(type, clean);
		}
		if (type == DataSize.class) {
			return converted(name, clean, KvBindHandler::size);
		}
		return (type == Duration.class && !clean.matches("[+-]?\\d+")) ? converted(name, clean, Durations::parse)
				: clean;
	}

	/** Finds the constant for a version, such as {@code TLS1_2} for 1.2 or TLSv1.2. */
	private static String constant(Class<?> type, String text) {
		String version = text.replaceFirst("(?i)^TLSv", "").replace('.', '_');
		return Stream.of(type.getEnumConstants())
			.map((constant) -> ((Enum<?>) constant).name())
			.filter((name) -> version.matches("\\d+_\\d+") && name.endsWith(version))
			.findFirst()
			.orElse(text);
	}

	private static Object converted(ConfigurationPropertyName name, String text, Function<String, Object> conversion) {
		return OptionsMapper.convert(name.toString(), text, () -> conversion.apply(text));
	}

	/** Spring's units are powers of 1024, like those of Kubernetes that end in an i. */
	private static String size(String text) {
		String size = text.replaceFirst("([KMGT])iB?$", "$1B");
		Assert.isTrue(size.matches("[+-]?\\d+\\s*([KMGT]?B)?"),
				"Use a whole number with the unit B, KB, MB or GB, such as 1536KB or 100MB");
		return size;
	}

	private record Import(BindHandler decryption, List<Treatment> needed) {

		boolean needs(ConfigurationPropertyName name) {
			return this.needed.stream().anyMatch((treatment) -> DeclaredSettings.has(name, treatment));
		}

	}

	/** Adds the handler to the binding of each {@link KvPropertyGroup} bean. */
	@Role(BeanDefinition.ROLE_INFRASTRUCTURE)
	public static final class Advisor implements ConfigurationPropertiesBindHandlerAdvisor {

		@Override
		public BindHandler apply(BindHandler handler) {
			return new KvBindHandler(handler, false, null);
		}

	}

}
