package dev.kvserver.spring.boot.test;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Stream;

import dev.kvserver.spring.boot.internal.settings.ServerMode;
import dev.kvserver.spring.boot.server.internal.testing.IsolationDefaults;
import dev.kvserver.spring.boot.test.AutoConfigureTestKv.Namespace;
import dev.kvserver.spring.boot.test.AutoConfigureTestKv.Replace;
import dev.kvserver.spring.boot.test.AutoConfigureTestKv.Transport;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.env.DefaultPropertiesPropertySource;
import org.springframework.context.ApplicationContextInitializer;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.Ordered;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.Environment;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.MutablePropertySources;

/**
 * Replaces properties of the application by the settings of
 * {@link AutoConfigureTestKv @AutoConfigureTestKv}. Ordered after the initializer of
 * Spring Boot that converts the attributes of the annotation to properties.
 */
final class TestKvProperties implements ApplicationContextInitializer<ConfigurableApplicationContext>, Ordered {

	static final String TRANSPORT = "kv.test.transport";

	static final String MEMBERS = "kv.test.members";

	static final String REPLACE = IsolationDefaults.REPLACE;

	private static final String RETENTION = "kv.server.compaction.retention";

	private static final String NAME = "kvTest";

	static Namespace namespace(Environment environment) {
		return environment.getProperty("kv.test.namespace", Namespace.class, Namespace.SHARED);
	}

	@Override
	public void initialize(ConfigurableApplicationContext context) {
		if (!ServerStarterCheck.PRESENT) {
			return;
		}
		ConfigurableEnvironment environment = context.getEnvironment();
		int members = environment.getProperty(MEMBERS, Integer.class, 1);
		boolean replace = environment.getProperty(REPLACE, Replace.class, Replace.ANY) == Replace.ANY;
		if (members < 1 || (members > 1 && !replace)) {
			throw new IllegalArgumentException("@AutoConfigureTestKv: members is " + members
					+ " (expected: at least 1, and 1 with replace = NONE)");
		}
		if (environment.containsProperty(TRANSPORT) && !environment.containsProperty(RETENTION)) {
			// Disable compaction, since assertions on events read the history, however
			// far a test advances the clock.
			DefaultPropertiesPropertySource.addOrMerge(Map.of(RETENTION, "0"), environment.getPropertySources());
		}
		if (!replace) {
			IsolationDefaults.remove(environment.getPropertySources());
			if (configuresOnlyAClient(environment)) {
				DefaultPropertiesPropertySource.addOrMerge(Map.of(ServerMode.PROPERTY, "external"),
						environment.getPropertySources());
			}
			return;
		}
		Transport transport = environment.getProperty(TRANSPORT, Transport.class);
		if (transport == null) {
			return;
		}
		Map<String, Object> properties = new LinkedHashMap<>(IsolationDefaults.PROPERTIES);
		IsolationDefaults.keepLogin(environment, properties);
		// Must be unique in the JVM, which can have contexts of several tests.
		properties.put("kv.server.in-process.name", "kv-test-" + UUID.randomUUID());
		properties.put("kv.server.listen.enabled", transport != Transport.IN_PROCESS);
		properties.put("kv.server.tls.enabled", "false");
		properties.put("kv.cluster.tls.enabled", "false");
		properties.put(ServerMode.PROPERTY, (members == 1) ? "standalone" : "external");
		// One thread is enough for a test, and starts and stops faster than several.
		properties.put("kv.server.grpc.event-loop-threads", "1");
		environment.getPropertySources().addFirst(new MapPropertySource(NAME, properties));
	}

	/**
	 * Whether the application configures endpoints but no server. An application that
	 * uses the client starter has the server on its class path only for tests.
	 */
	private static boolean configuresOnlyAClient(ConfigurableEnvironment environment) {
		MutablePropertySources configured = new MutablePropertySources(environment.getPropertySources());
		configured.remove(DefaultPropertiesPropertySource.NAME);
		Binder binder = new Binder(ConfigurationPropertySources.from(configured));
		return !binder.bind("kv.client.endpoints", Bindable.listOf(String.class)).orElseGet(List::of).isEmpty()
				&& Stream.of("kv.server", "kv.cluster")
					.noneMatch((group) -> binder.bind(group, Bindable.mapOf(String.class, String.class)).isBound());
	}

	@Override
	public int getOrder() {
		return Ordered.LOWEST_PRECEDENCE;
	}

}
