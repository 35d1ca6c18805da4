package dev.kvserver.spring.boot.server.internal.testing;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;

import dev.kvserver.server.options.StoreOptions;
import dev.kvserver.spring.boot.internal.support.GeneratedSecrets;
import dev.kvserver.spring.boot.internal.support.ServerMode;
import dev.kvserver.spring.boot.server.properties.StoreProperties;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.env.DefaultPropertiesPropertySource;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.Environment;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.MutablePropertySources;
import org.springframework.core.env.PropertySource;
import org.springframework.core.env.StandardEnvironment;

import static java.util.Map.entry;

/**
 * Replaces the data directory, the port and the servers in the application's
 * configuration files in tests, since contexts of other tests or the application itself
 * may be using them. Properties of the test and system properties take precedence. So do
 * environment variables, except for the directories, the backups and the cluster: in a
 * pod, they are those of the application.
 */
public final class IsolationDefaults {

	/** With the value {@code none}, the application's configuration applies. */
	public static final String REPLACE = "kv.test.replace";

	private static final String IN_PROCESS_NAME = "kv.server.in-process.name";

	private static final String TYPE = "kv.server.store.type";

	/** The data is in memory, and has no backups. */
	private static final Map<String, Object> STORE = Map.of(TYPE, "auto", "kv.server.store.data-dir", "",
			"kv.server.store.wal-dir", "", "kv.server.store.restore-from", "", "kv.backup.location", "",
			"kv.backup.restore", "never", "kv.server.store.jdbc.copy-dir", "");

	/** The server listens on a free port of the loopback interface. */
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

	/** Clients use that server and do not log in. */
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

	/** Whether the test turns the server off, and names no other one. */
	private static boolean hasNoServer(Binder binder) {
		return !ServerMode.of(binder).hasServer()
				&& binder.bind("kv.client.endpoints", Bindable.listOf(String.class)).orElseGet(List::of).isEmpty();
	}

	/**
	 * Adds the defaults, with a lower precedence than test properties. Called before and
	 * after the configuration files are read.
	 * @param environment the environment of a test
	 * @param keepsDatabase whether a store in a database stays there. Like Spring's other
	 * users of a database, it then follows the data source of the test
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
		// Must be unique in the JVM, which can have contexts of several tests.
		Object name = (earlier != null) ? earlier.getProperty(IN_PROCESS_NAME) : null;
		properties.put(IN_PROCESS_NAME, (name != null) ? name : "kv-" + UUID.randomUUID());
		sources.addAfter(StandardEnvironment.SYSTEM_ENVIRONMENT_PROPERTY_SOURCE_NAME,
				new MapPropertySource(NAME, properties));
		sources.addBefore(StandardEnvironment.SYSTEM_ENVIRONMENT_PROPERTY_SOURCE_NAME,
				new MapPropertySource(ISOLATION, isolation));
		if (hasNoServer(Binder.get(environment))) {
			// The import would wait for localhost:2379, or read a developer's server.
			properties.put("kv.config.enabled", "false");
			sources.replace(NAME, new MapPropertySource(NAME, properties));
		}
	}

	/**
	 * Isolates the server of a training run. Such a run usually has the command line of
	 * the real application, so nothing takes precedence. The mode stays as it is, since
	 * it decides which beans exist, and therefore the endpoints of the client do, too.
	 */
	static void addForTrainingRun(ConfigurableEnvironment environment) {
		Map<String, Object> properties = new HashMap<>(PROPERTIES);
		properties.keySet().removeIf((name) -> name.equals(ServerMode.PROPERTY) || name.startsWith("kv.client."));
		environment.getPropertySources().addFirst(new MapPropertySource(ISOLATION, properties));
	}

	/** Whether an environment is that of a test or a training run with these defaults. */
	public static boolean appliesTo(ConfigurableEnvironment environment) {
		return environment.getPropertySources().contains(ISOLATION);
	}

	/** Puts the data of a {@link StoreOptions} bean where the properties say. */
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
		StoreProperties properties = Binder.get(environment).bindOrCreate("kv.server.store", StoreProperties.class);
		StoreOptions test = properties.options(properties.excludesDatabase() ? null : bean.database());
		return test.toBuilder().quotaBytes(bean.quotaBytes()).blockCacheBytes(bean.blockCacheBytes()).build();
	}

	/** The files may refer to variables that only a deployment has. */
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

	/** Whether the server has declared users. */
	public static boolean declaresUsers(Environment environment) {
		String name = "kv.server.auth.enabled";
		Binder binder = Binder.get(environment);
		// A slice without a server must not fail for a variable of the deployment.
		return !binder.bind(name, String.class).orElseGet(() -> "").contains("${")
				&& binder.bind(name, Boolean.class).orElseGet(() -> false);
	}

	/** Clients of a server with declared users log in as the application configures. */
	public static void keepLogin(Environment environment, Map<String, Object> defaults) {
		if (declaresUsers(environment)) {
			defaults.remove("kv.client.username");
		}
	}

	/**
	 * Turns off the volume, the cluster and the need for a shared store that a pod has by
	 * default. This has the lowest precedence, and remains if the other defaults are
	 * removed.
	 * @param environment the environment
	 */
	private static void ignorePod(ConfigurableEnvironment environment) {
		Map<String, Object> properties = new HashMap<>(
				Map.of("kv.server.store.data-dir", "", "kv.cluster.service", "", ServerMode.PROPERTY, "standalone"));
		properties.keySet().removeIf(environment::containsProperty);
		DefaultPropertiesPropertySource.addOrMerge(properties, environment.getPropertySources());
	}

	/** Removes the defaults, so that the application's configuration files apply. */
	public static void remove(MutablePropertySources sources) {
		sources.remove(NAME);
		sources.remove(ISOLATION);
	}

}
