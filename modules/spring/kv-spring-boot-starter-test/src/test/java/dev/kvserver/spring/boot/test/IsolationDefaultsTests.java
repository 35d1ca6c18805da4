package dev.kvserver.spring.boot.test;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;

import com.google.protobuf.ByteString;
import dev.kvserver.api.KvStore;
import dev.kvserver.client.KvClient;
import dev.kvserver.client.concurrency.KvCounters;
import dev.kvserver.server.KvServer;
import dev.kvserver.server.options.StoreOptions;
import dev.kvserver.spring.boot.server.properties.KvClusterProperties;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.SpringBootConfiguration;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.context.annotation.Bean;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatException;

/**
 * Tests without {@link AutoConfigureTestKv}. The application's configuration file
 * contains a directory and a fixed port, which only one context could use.
 */
class IsolationDefaultsTests {

	private static final Duration TIMEOUT = Duration.ofSeconds(30);

	private static void assertSeparateAndEmpty(KvServer server) {
		KvStore store = server.store();
		assertThat(server.options().store().dataDirectory()).isNull();
		assertThat(server.backupStatus()).isNull();
		assertThat(server.port()).isNotEqualTo(23790);
		assertThat(store.get("key", TIMEOUT)).isNull();
		store.put("key", ByteString.copyFromUtf8("value"), TIMEOUT);
	}

	@Nested
	@SpringBootTest(classes = { Application.class, OwnStore.class })
	class WithAStoreBean {

		@Test
		void dataIsInMemory(@Autowired KvServer server, @Autowired StoreOptions bean) {
			assertSeparateAndEmpty(server);
			assertThat(bean.dataDirectory()).isNull();
			assertThat(bean.quotaBytes()).isEqualTo(1 << 20);
		}

	}

	@Nested
	@SpringBootTest(classes = OwnStore.class, properties = "kv.test.replace=none")
	class WithAStoreBeanThatIsKept {

		@Test
		void beanHasItsDirectory(@Autowired StoreOptions bean) {
			assertThat(bean.dataDirectory()).isNotNull();
		}

	}

	@Nested
	@SpringBootTest(classes = Application.class,
			properties = { "spring.config.name=fixed", "first=true", "kv.server.in-process.enabled=true" })
	class First {

		@Test
		void serverIsSeparate(@Autowired KvServer server) {
			assertSeparateAndEmpty(server);
		}

	}

	@Nested
	@SpringBootTest(classes = Application.class,
			properties = { "spring.config.name=fixed", "second=true", "kv.server.in-process.enabled=true" })
	class Second {

		@Test
		void serverIsSeparate(@Autowired KvServer server) {
			assertSeparateAndEmpty(server);
		}

	}

	@Nested
	@SpringBootTest(classes = Application.class, properties = "spring.config.name=elsewhere")
	class WithExternalServer {

		@Test
		void serverIsSeparate(@Autowired KvServer server, @Autowired KvClient client) {
			assertSeparateAndEmpty(server);
			assertThat(client.get("key")).isNotNull();
		}

		@Test
		void clusterOfTheApplicationIsIgnored(@Autowired KvClusterProperties cluster) {
			assertThat(cluster.getSize()).isNull();
			assertThat(cluster.getForceNewCluster()).isNull();
			assertThat(cluster.isAutopilot()).isTrue();
			assertThat(cluster.getStartTimeout()).isEqualTo(Duration.ofMinutes(1));
		}

	}

	@Nested
	@SpringBootTest(classes = Application.class,
			properties = { "spring.config.name=fixed", "kv.server.store.data-dir=target/of-the-test",
					"kv.backup.location=file:target/backups-of-the-test", "kv.server.listen.addresses=localhost:0" })
	class Otherwise {

		@BeforeAll
		static void createBackupLocation() throws IOException {
			Files.createDirectories(Path.of("target/backups-of-the-test/timelines"));
		}

		@Test
		void propertiesOfTheTestApply(@Autowired KvServer server) {
			assertThat(server.options().store().dataDirectory()).isEqualTo(Path.of("target/of-the-test"));
			assertThat(server.backupStatus()).isNotNull();
			assertThat(server.addresses().get(0).getHostString()).isEqualTo("localhost");
		}

	}

	@Nested
	@SpringBootTest(classes = Application.class, properties = { "spring.config.name=fixed", "kv.test.replace=none",
			"kv.server.listen.addresses=127.0.0.1:0" })
	class Nothing {

		@Test
		void configurationFilesApply(@Autowired KvServer server) {
			assertThat(server.options().store().dataDirectory()).isEqualTo(Path.of("target/of-the-application"));
		}

	}

	@Nested
	@SpringBootTest(classes = Application.class,
			properties = { "kv.test.replace=none", "kv.server.listen.addresses=127.0.0.1:0" })
	class WithTheApplicationsStore {

		@Test
		void modeIsNotDeclaredForIt(@Autowired KvCounters counters) {
			assertThatException().isThrownBy(() -> counters.counter("a"))
				.withMessageContaining("its KV store is private");
		}

	}

	@SpringBootConfiguration(proxyBeanMethods = false)
	@EnableAutoConfiguration
	static class Application {

	}

	static class OwnStore {

		@Bean
		StoreOptions store() {
			return StoreOptions.builder().dataDirectory(Path.of("target/production")).quotaBytes(1 << 20).build();
		}

	}

}
