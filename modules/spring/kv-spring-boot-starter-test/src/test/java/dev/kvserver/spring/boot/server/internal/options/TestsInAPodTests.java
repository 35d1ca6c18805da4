package dev.kvserver.spring.boot.server.internal.options;

import java.nio.file.Path;
import java.util.Map;

import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.spring.boot.server.internal.options.PodDefaults;
import dev.kvserver.spring.boot.server.internal.options.ServerOptionsMapper;
import dev.kvserver.spring.boot.server.properties.KvClusterProperties;
import dev.kvserver.spring.boot.server.properties.KvServerProperties;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.context.ApplicationContextInitializer;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.env.Environment;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.core.env.SystemEnvironmentPropertySource;
import org.springframework.test.context.ContextConfiguration;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests of an application that run in a pod of its StatefulSet. */
class TestsInAPodTests {

	private static void assertAloneAndInMemory(Environment environment, Path volume) {
		Binder binder = Binder.get(environment);
		KvServerProperties server = binder.bindOrCreate("kv.server", KvServerProperties.class);
		KvClusterProperties cluster = binder.bindOrCreate("kv.cluster", KvClusterProperties.class);
		PodDefaults pod = new PodDefaults(true, () -> true, () -> "app-0.app.default.svc.cluster.local", volume);
		pod.complete(server, cluster, pod.store(server.getStore()));
		KvServerOptions options = ServerOptionsMapper
			.builder(server, cluster, "default", null, PodDefaults.current().store(server.getStore()),
					server.getGrpc().getKeepalive().options())
			.build();
		assertThat(options.store().dataDirectory()).isNull();
		assertThat(options.cluster().peers()).isNull();
		assertThat(options.cluster().port().addresses()).isEmpty();
	}

	@Nested
	@SpringBootTest(classes = Application.class)
	@ContextConfiguration(initializers = Variables.class)
	class WithVariables {

		@Test
		void serverIsSeparate(@Autowired Environment environment, @TempDir Path volume) {
			assertAloneAndInMemory(environment, volume);
			assertThat(environment.getProperty("kv.client.username")).isEqualTo("tester");
		}

	}

	@Nested
	@SpringBootTest(classes = Application.class, properties = "kv.test.replace=none")
	class WithoutReplacement {

		@Test
		void serverIsSeparate(@Autowired Environment environment, @TempDir Path volume) {
			assertAloneAndInMemory(environment, volume);
		}

	}

	@Configuration(proxyBeanMethods = false)
	static class Application {

	}

	/** Sets the environment variables of the pod. */
	static class Variables implements ApplicationContextInitializer<ConfigurableApplicationContext> {

		@Override
		public void initialize(ConfigurableApplicationContext context) {
			String name = StandardEnvironment.SYSTEM_ENVIRONMENT_PROPERTY_SOURCE_NAME;
			Map<String, Object> variables = Map.of("KV_CLUSTER_SERVICE", "app.default.svc.cluster.local",
					"KV_CLUSTER_STATE", "existing", "KV_SERVER_STORE_DATADIR", "/data", "KV_CLIENT_USERNAME", "tester");
			context.getEnvironment()
				.getPropertySources()
				.replace(name, new SystemEnvironmentPropertySource(name, variables));
		}

	}

}
