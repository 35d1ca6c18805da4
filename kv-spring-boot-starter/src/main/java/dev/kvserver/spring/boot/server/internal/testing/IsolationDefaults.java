package dev.kvserver.spring.boot.server.internal.testing;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;

import dev.kvserver.server.options.StoreOptions;
import dev.kvserver.spring.boot.internal.settings.KvBindHandler;
import dev.kvserver.spring.boot.internal.settings.ServerMode;
import dev.kvserver.spring.boot.internal.support.GeneratedSecrets;
import dev.kvserver.spring.boot.server.properties.StoreProperties;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.env.DefaultPropertiesPropertySource;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.aot.AbstractAotProcessor;
import org.springframework.core.SpringProperties;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.Environment;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.MutablePropertySources;
import org.springframework.core.env.PropertySource;
import org.springframework.core.env.StandardEnvironment;

import static java.util.Map.entry;

/**
 * Default properties that isolate a test. They override the data directory, the port and
 * the servers that the application's configuration files specify. Other test contexts, or
 * the application itself, may be using those resources. Test properties and system
 * properties take precedence. Environment variables also take precedence, except for the
 * directories, the backups and the cluster: if the test runs in a pod, those variables
 * are meant for the real application.
 */
public final class IsolationDefaults {

	/**
	 * The property that turns these defaults off. If it is set to {@code none}, the
	 * application's configuration applies.
	 */
	public static final String REPLACE = "kv.test.replace";

	private static final String IN_PROCESS_NAME = "kv.server.in-process.name";

	private static final String TYPE = "kv.server.store.type";

	/** The data is in memory, and has no backups. */
	private static final Map<String, Object> STORE = Map.of(TYPE, "auto", "kv.server.store.data-dir", "",
			"kv.server.store.wal-dir", "", "kv.server.store.restore-from", "", "kv.backup.location", "",
			"kv.backup.restore", "never", "kv.server.store.jdbc.copy-dir", "");

	/** The server listens on a free port on the loopback interface. */
	private static final Map<String, Object> SERVER = Map.of("kv.server.listen.addresses", "127.0.0.1:0",
			"kv.server.listen.http-addresses", "", "kv.server.listen.metrics-addresses", "",
			"kv.server.listen.advertise", "", ServerMode.PROPERTY, "standalone");

	/** The server is not a member of the application's cluster. */
	private static final Map<String, Object> CLUSTER = Map.ofEntries(entry("kv.cluster.members", ""),
			entry("kv.cluster.discovery-srv", ""), entry("kv.cluster.service", ""), entry("kv.cluster.size", ""),
			entry("kv.cluster.autopilot", "true"), entry("kv.cluster.start-timeout", "1m"),
			entry("kv.cluster.state", "new"), entry("kv.cluster.force-new-cluster", ""),
			entry("kv.cluster.listen-addresses", ""), entry("kv.cluster.peer-urls", "http://localhost:2380"),
			entry("kv.cluster.secret", ""), entry("kv.cluster.previous-secret", ""));

	/** The server needs neither passwords nor key files. */
	private static final Map<String, Object> WITHOUT_SECRETS = Map.of("kv.server.auth.enabled", "false",
			"kv.server.auth.token", "simple", "kv.server.tls.enabled", "false", "kv.cluster.tls.enabled", "false");

	/** Clients use the test's server and do not log in. */
	private static final Map<String, Object> CLIENT = Map.of("kv.client.endpoints", "", "kv.client.username", "",
			"kv.client.tls.bundle", "", "kv.config.fail-fast", "false", "kv.registration.drain-delay", "0");

	public static final Map<String, Object> PROPERTIES = properties();

	private static final String NAME = "kvTestDefaults";

	private static final String ISOLATION = "kvTestIsolation";

	private IsolationDefaults() {
	}

	private static Map<String, Object> properties() {
		Map<String, Object> properties = new HashMap<>(SERVER);
		properties.putAll(STORE);
		properties.putAll(CLUSTER);
		properties.putAll(CLIENT);
		return Map.copyOf(properties);
	}

	/**
	 * Whether the test turns the server off, without specifying endpoints of an external
	 * server.
	 */
	private static boolean hasNoServer(Binder binder) {
		return !ServerMode.of(binder).hasServer()
				&& binder.bind("kv.client.endpoints", Bindable.listOf(String.class)).orElseGet(List::of).isEmpty();
	}

	/**
	 * Adds the defaults, with a lower precedence than test properties. Called before and
	 * after the configuration files are read.
	 * @param environment the environment of a test
	 * @param keepsDatabase whether a store that is configured to use a database keeps
	 * using one. The store then uses the test's data source, like any other Spring
	 * component that accesses the database
	 */
	static void add(ConfigurableEnvironment environment, boolean keepsDatabase) {
		MutablePropertySources sources = environment.getPropertySources();
		PropertySource<?> earlier = sources.get(NAME);
		remove(sources);
		ignorePod(environment);
		if ("none".equalsIgnoreCase(environment.getProperty(REPLACE))
				|| !sources.contains(StandardEnvironment.SYSTEM_ENVIRONMENT_PROPERTY_SOURCE_NAME)) {
			return;
		}
		Map<String, Object> properties = new HashMap<>(PROPERTIES);
		Map<String, Object> isolation = new HashMap<>(STORE);
		isolation.putAll(CLUSTER);
		if (keepsDatabase && "jdbc".equalsIgnoreCase(environment.getProperty(TYPE, "jdbc"))) {
			properties.remove(TYPE);
			isolation.remove(TYPE);
		}
		keepLogin(environment, properties);
		replaceMissingSecrets(environment, properties);
		properties.put(KvBindHandler.OPTIONAL_VARIABLES, "true");
		// The in-process name must be unique in the JVM, which can hold the contexts of
		// several tests.
		Object name = (earlier != null) ? earlier.getProperty(IN_PROCESS_NAME) : null;
		properties.put(IN_PROCESS_NAME, (name != null) ? name : "kv-" + UUID.randomUUID());
		sources.addAfter(StandardEnvironment.SYSTEM_ENVIRONMENT_PROPERTY_SOURCE_NAME,
				new MapPropertySource(NAME, properties));
		sources.addBefore(StandardEnvironment.SYSTEM_ENVIRONMENT_PROPERTY_SOURCE_NAME,
				new MapPropertySource(ISOLATION, isolation));
		if (hasNoServer(Binder.get(environment))) {
			// Disable the import, which would otherwise wait for localhost:2379, or read
			// from a developer's local server.
			properties.put("kv.config.enabled", "false");
			sources.replace(NAME, new MapPropertySource(NAME, properties));
		}
	}

	/**
	 * Isolates the server during a training run. A training run usually has the real
	 * application's command line, so these defaults override all other property sources.
	 * The mode is left unchanged, since it determines which beans exist. The client's
	 * endpoints are also left unchanged, since the mode may require them.
	 */
	static void addForTrainingRun(ConfigurableEnvironment environment) {
		Map<String, Object> properties = new HashMap<>(PROPERTIES);
		properties.keySet().removeIf((name) -> name.equals(ServerMode.PROPERTY) || name.startsWith("kv.client."));
		// AOT processing would keep the results of the application's conditions on these.
		if (!SpringProperties.getFlag(AbstractAotProcessor.AOT_PROCESSING)) {
			properties.putAll(WITHOUT_SECRETS);
		}
		environment.getPropertySources().addFirst(new MapPropertySource(ISOLATION, properties));
	}

	/**
	 * Whether these defaults were added to the environment, for a test or a training run.
	 */
	public static boolean appliesTo(ConfigurableEnvironment environment) {
		return environment.getPropertySources().contains(ISOLATION);
	}

	/**
	 * Makes a {@link StoreOptions} bean use the storage location from the test's
	 * properties.
	 */
	static void isolateStoreBeans(ConfigurableApplicationContext context) {
		context.getBeanFactory().addBeanPostProcessor(new BeanPostProcessor() {

			@Override
			public Object postProcessAfterInitialization(Object bean, String name) {
				return (bean instanceof StoreOptions store) ? isolate(store, context.getEnvironment()) : bean;
			}

		});
	}

	private static StoreOptions isolate(StoreOptions bean, ConfigurableEnvironment environment) {
		if (!appliesTo(environment)) {
			return bean;
		}
		StoreProperties properties = KvBindHandler.bindOrCreate(Binder.get(environment), "kv.server.store",
				StoreProperties.class);
		StoreOptions test = properties.options(properties.excludesDatabase() ? null : bean.database());
		return test.toBuilder()
			.quotaBytes(bean.quotaBytes())
			.prefixQuotaBytes(bean.prefixQuotaBytes())
			.blockCacheBytes(bean.blockCacheBytes())
			.build();
	}

	/**
	 * Replaces encryption secrets that have unresolved placeholders, since configuration
	 * files may refer to variables that are only set in a deployment.
	 */
	private static void replaceMissingSecrets(Environment environment, Map<String, Object> defaults) {
		for (String name : List.of("kv.encryption.secret", "kv.encryption.previous-secrets")) {
			List<String> secrets = Binder.get(environment)
				.bind(name, Bindable.listOf(String.class))
				.orElseGet(List::of);
			if (secrets.stream().anyMatch((secret) -> secret.contains("${"))) {
				defaults.put(name, GeneratedSecrets.ofProcess());
			}
		}
	}

	/** Whether the properties declare users for the server. */
	public static boolean declaresUsers(Environment environment) {
		String name = "kv.server.auth.enabled";
		Binder binder = Binder.get(environment);
		// Treat an unresolved placeholder as false. It may refer to a variable that is
		// only set in a deployment, which must not fail a test slice that has no server.
		return !binder.bind(name, String.class).orElseGet(() -> "").contains("${")
				&& binder.bind(name, Boolean.class).orElseGet(() -> false);
	}

	/**
	 * Keeps the application's configured login if the properties declare users for the
	 * server.
	 */
	public static void keepLogin(Environment environment, Map<String, Object> defaults) {
		if (declaresUsers(environment)) {
			defaults.remove("kv.client.username");
		}
	}

	/**
	 * Turns off the defaults that apply in a pod: the volume and the cluster. The
	 * properties that this method adds have the lowest precedence. They stay in place
	 * even if the isolation defaults are removed.
	 * @param environment the environment
	 */
	private static void ignorePod(ConfigurableEnvironment environment) {
		Map<String, Object> properties = new HashMap<>(
				Map.of("kv.server.store.data-dir", "", "kv.cluster.service", ""));
		properties.keySet().removeIf(environment::containsProperty);
		DefaultPropertiesPropertySource.addOrMerge(properties, environment.getPropertySources());
	}

	/** Removes the defaults, so that the application's configuration files apply. */
	public static void remove(MutablePropertySources sources) {
		sources.remove(NAME);
		sources.remove(ISOLATION);
	}

}
