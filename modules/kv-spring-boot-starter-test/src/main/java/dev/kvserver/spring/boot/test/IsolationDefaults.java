package dev.kvserver.spring.boot.test;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;

import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.env.DefaultPropertiesPropertySource;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.Environment;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.MutablePropertySources;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.test.context.ContextConfigurationAttributes;
import org.springframework.test.context.ContextCustomizer;
import org.springframework.test.context.ContextCustomizerFactory;
import org.springframework.test.context.MergedContextConfiguration;

import static java.util.Map.entry;

/**
 * Replaces the data directory, the port and the servers in the application's
 * configuration files for tests without {@link AutoConfigureTestKv @AutoConfigureTestKv},
 * since contexts of other tests or the application itself may be using them. Properties
 * of the test and system properties take precedence. So do environment variables, except
 * for the directories, the backups and the cluster: in a pod, they are those of the
 * application.
 */
final class IsolationDefaults implements ContextCustomizerFactory {

	/** The data is in memory, and has no backups. */
	private static final Map<String, Object> STORE = Map.of("kv.server.store.type", "auto", "kv.server.store.data-dir",
			"", "kv.server.store.wal-dir", "", "kv.server.store.restore-from", "", "kv.backup.location", "",
			"kv.backup.restore", "never");

	/** The server listens on a free port of the loopback interface. */
	private static final Map<String, Object> SERVER = Map.of("kv.server.listen.addresses", "127.0.0.1:0",
			"kv.server.listen.http-addresses", "", "kv.server.listen.metrics-addresses", "",
			"kv.server.listen.advertise", "", "kv.server.enabled", "true", "kv.server.mode", "standalone");

	/** The server is not a member of the application's cluster. */
	private static final Map<String, Object> CLUSTER = Map.ofEntries(entry("kv.cluster.name", ""),
			entry("kv.cluster.members", ""), entry("kv.cluster.discovery-srv", ""), entry("kv.cluster.service", ""),
			entry("kv.cluster.size", ""), entry("kv.cluster.autopilot", "true"),
			entry("kv.cluster.start-timeout", "1m"), entry("kv.cluster.state", "new"),
			entry("kv.cluster.force-new-cluster", ""), entry("kv.cluster.listen-addresses", ""),
			entry("kv.cluster.secret", ""), entry("kv.cluster.previous-secret", ""));

	/** Clients use that server and do not log in. */
	private static final Map<String, Object> CLIENT = Map.of("kv.client.endpoints", "", "kv.client.username", "",
			"kv.client.tls.bundle", "", "kv.config.fail-fast", "false", "kv.registration.drain-delay", "0");

	static final Map<String, Object> PROPERTIES = properties();

	private static final String NAME = "kvTestDefaults";

	private static final String ISOLATION = "kvTestIsolation";

	private static Map<String, Object> properties() {
		Map<String, Object> properties = new HashMap<>(SERVER);
		properties.putAll(STORE);
		properties.putAll(CLUSTER);
		properties.putAll(CLIENT);
		return Map.copyOf(properties);
	}

	@Override
	public ContextCustomizer createContextCustomizer(Class<?> testClass,
			List<ContextConfigurationAttributes> attributes) {
		return new Customizer();
	}

	/**
	 * Adds the defaults, with a lower precedence than test properties.
	 * @param sources the sources of the environment
	 */
	static void add(MutablePropertySources sources) {
		if (sources.contains(NAME)) {
			return;
		}
		Map<String, Object> properties = new HashMap<>(PROPERTIES);
		// Must be unique in the JVM, which can have contexts of several tests.
		properties.put("kv.server.in-process.name", "kv-" + UUID.randomUUID());
		sources.addAfter(StandardEnvironment.SYSTEM_ENVIRONMENT_PROPERTY_SOURCE_NAME,
				new MapPropertySource(NAME, properties));
		Map<String, Object> isolation = new HashMap<>(STORE);
		isolation.putAll(CLUSTER);
		sources.addBefore(StandardEnvironment.SYSTEM_ENVIRONMENT_PROPERTY_SOURCE_NAME,
				new MapPropertySource(ISOLATION, isolation));
	}

	static boolean declaresUsers(Environment environment) {
		return Binder.get(environment).bind("kv.server.auth.enabled", Boolean.class).orElseGet(() -> false);
	}

	/** Clients of a server with declared users log in as the application configures. */
	static void keepLogin(Environment environment, Map<String, Object> defaults) {
		if (declaresUsers(environment)) {
			defaults.remove("kv.client.username");
		}
	}

	/**
	 * Turns off the volume and the cluster that a pod has by default. This has the lowest
	 * precedence, and remains if the other defaults are removed.
	 * @param environment the environment
	 */
	static void ignorePod(ConfigurableEnvironment environment) {
		Map<String, Object> properties = new HashMap<>(
				Map.of("kv.server.store.data-dir", "", "kv.cluster.service", ""));
		properties.keySet().removeIf(environment::containsProperty);
		DefaultPropertiesPropertySource.addOrMerge(properties, environment.getPropertySources());
	}

	/** Removes the defaults, so that the application's configuration files apply. */
	static void remove(MutablePropertySources sources) {
		sources.remove(NAME);
		sources.remove(ISOLATION);
	}

	/** Equal for all tests, so that they can share contexts. */
	private record Customizer() implements ContextCustomizer {

		@Override
		public void customizeContext(ConfigurableApplicationContext context, MergedContextConfiguration configuration) {
			ConfigurableEnvironment environment = context.getEnvironment();
			add(environment.getPropertySources());
			if (environment.getPropertySources().get(NAME) instanceof MapPropertySource defaults) {
				Map<String, Object> properties = new HashMap<>(defaults.getSource());
				keepLogin(environment, properties);
				environment.getPropertySources().replace(NAME, new MapPropertySource(NAME, properties));
			}
		}

	}

}
