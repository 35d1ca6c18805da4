package dev.kvserver.spring.boot.test;

import java.nio.file.Path;

import dev.kvserver.client.KvClient;
import dev.kvserver.server.KvServer;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.server.options.StoreOptions;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.support.DefaultLifecycleProcessor;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.core.SpringProperties;

import static org.assertj.core.api.Assertions.assertThat;

/** A training run leaves the application's data, ports, cluster and backups alone. */
class TrainingRunTests {

	private final SpringApplicationBuilder application = new SpringApplicationBuilder(Application.class);

	@BeforeEach
	void beginTraining() throws ClassNotFoundException {
		// Spring reads the property once, and would end the JVM if it saw it.
		Class.forName(DefaultLifecycleProcessor.class.getName());
		SpringProperties.setProperty("spring.context.exit", "onRefresh");
	}

	@AfterEach
	void endTraining() {
		SpringProperties.setProperty("spring.context.exit", null);
	}

	@Test
	void memberThatImportsConfigurationRunsAloneInMemory(@TempDir Path directory) {
		try (ConfigurableApplicationContext context = this.application.run("--spring.config.import=kv:",
				"--kv.server.store.data-dir=" + directory.resolve("data"),
				"--kv.server.store.restore-from=" + directory.resolve("snapshot.db"),
				"--kv.backup.location=" + directory.resolve("backups").toUri(), "--kv.backup.restore=if-empty",
				"--kv.server.listen.addresses=127.0.0.1:2379", "--kv.server.name=a",
				"--kv.cluster.members=a=http://127.0.0.1:2380,b=http://127.0.0.1:1,c=http://127.0.0.1:2",
				"--kv.cluster.secret=${SECRET_OF_THE_DEPLOYMENT}")) {
			KvServer server = context.getBean(KvServer.class);
			KvServerOptions options = server.options();
			assertThat(options.store().isDurable()).isFalse();
			assertThat(options.store().backup()).isNull();
			assertThat(options.cluster().peers()).isNull();
			assertThat(server.port()).isPositive().isNotEqualTo(2379);
		}
		assertThat(directory).isEmptyDirectory();
	}

	@Test
	void directoryOfAStoreOptionsBeanIsNotUsed(@TempDir Path directory) {
		this.application
			.initializers((GenericApplicationContext context) -> context.registerBean(StoreOptions.class,
					() -> StoreOptions.builder().dataDirectory(directory).build()))
			.run("--kv.server.store.data-dir=" + directory)
			.close();
		assertThat(directory).isEmptyDirectory();
	}

	@Test
	void applicationWithoutAServerKeepsItsSettings() {
		try (ConfigurableApplicationContext context = this.application
			.properties("kv.server.mode=external", "kv.client.endpoints=127.0.0.1:1", "kv.client.username=app",
					"kv.client.password=${PASSWORD_OF_THE_DEPLOYMENT}",
					"kv.cluster.secret=the-secret-of-the-cluster-with-enough-characters")
			.run()) {
			assertThat(context.getBeanNamesForType(KvServer.class)).isEmpty();
			assertThat(context.getEnvironment().getProperty("kv.client.endpoints")).isEqualTo("127.0.0.1:1");
			assertThat(context.getEnvironment().getProperty("kv.cluster.secret")).startsWith("the-secret");
		}
	}

	@Test
	void securedServerNeedsNeitherPasswordsNorKeyFiles(@TempDir Path directory) {
		String key = directory.resolve("key.pem").toUri().toString();
		try (ConfigurableApplicationContext context = this.application.run("--spring.config.import=kv:",
				"--kv.server.auth.enabled=true", "--kv.server.auth.users.root.password=${PASSWORD_OF_THE_DEPLOYMENT}",
				"--kv.server.auth.token=jwt,sign-method=RS256,priv-key=" + directory.resolve("jwt.pem"),
				"--spring.ssl.bundle.pem.kv.keystore.certificate=" + key,
				"--spring.ssl.bundle.pem.kv.keystore.private-key=" + key, "--kv.server.tls.bundle=kv",
				"--kv.server.tls.client-auth=require", "--kv.cluster.tls.bundle=kv",
				"--kv.encryption.secret=${SECRET_OF_THE_DEPLOYMENT}",
				"--kv.server.grpc.expose-on-application-server=true", "--spring.grpc.server.port=0",
				"--spring.grpc.server.address=127.0.0.1")) {
			assertThat(context.getBean(KvServer.class).options().port().tls()).isNull();
			assertThat(context.getBean(KvClient.class).put("a", "1")).isPositive();
		}
		assertThat(directory).isEmptyDirectory();
	}

	@EnableAutoConfiguration
	static class Application {

	}

}
