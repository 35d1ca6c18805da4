package dev.kvserver.spring.cloud;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.logging.LoggerGroups;
import org.springframework.boot.logging.LoggingSystem;
import org.springframework.context.ConfigurableApplicationContext;

import dev.kvserver.client.KvClient;
import dev.kvserver.server.KvServer;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.server.options.PortOptions;

import static dev.kvserver.testing.Waiting.await;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

/** Imported log levels, with and without Spring Cloud's refresh. */
@Tag("integration")
class LogLevelTests {

	private static final String LEVELS = "config/orders/logging/level/";

	private final LoggingSystem system = LoggingSystem.get(getClass().getClassLoader());

	@ParameterizedTest
	@ValueSource(booleans = { true, false })
	void deletedLevelsFallBack(boolean cloud) {
		// Otherwise, the log of an earlier application stays in use.
		this.system.cleanUp();
		InetSocketAddress address = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
		try (KvServer server = KvServer
			.open(KvServerOptions.builder().port(PortOptions.builder().addresses(List.of(address)).build()).build());
				KvClient client = KvClient.builder(server.store()).build()) {
			server.listen();
			put(client);
			try (ConfigurableApplicationContext context = CloudApplication.run("spring.config.import=kv:",
					"kv.server.mode=external", "kv.client.endpoints=127.0.0.1:" + server.port(),
					"spring.main.web-application-type=none", "kv.config.settle-time=0",
					"spring.cloud.refresh.enabled=" + cloud, "logging.config=classpath:levels.xml",
					"logging.group.team=shop.member")) {
				assertThat(levels()).containsOnly("WARN");
				deleteAndAwaitLocalLevels(client);

				put(client);
				await().untilAsserted(() -> assertThat(levels()).containsOnly("WARN"));
				assertThat(context.getBean(LoggerGroups.class).get("team")).extracting("configuredLevel")
					.hasToString("WARN");
				deleteAndAwaitLocalLevels(client);
			}
		}
	}

	@ParameterizedTest
	@ValueSource(booleans = { true, false })
	void levelsOfADeletedDocumentFallBackToLocalProperties(boolean cloud) {
		this.system.cleanUp();
		InetSocketAddress address = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
		try (KvServer server = KvServer
			.open(KvServerOptions.builder().port(PortOptions.builder().addresses(List.of(address)).build()).build());
				KvClient client = KvClient.builder(server.store()).build()) {
			server.listen();
			client.put("config/orders/data",
					"logging.level: {shop.file: off, shop.plain: warn, shop.member: warn, sql: warn}");
			ConfigurableApplicationContext context = CloudApplication.run(
					"spring.config.import=classpath:levels.properties,kv:", "kv.server.mode=external",
					"kv.client.endpoints=127.0.0.1:" + server.port(), "kv.config.format=yaml",
					"spring.main.web-application-type=none", "kv.config.settle-time=0",
					"spring.cloud.refresh.enabled=" + cloud, "logging.config=classpath:levels.xml");
			try (context) {
				assertThat(levels()).containsExactly("INFO", "OFF", "WARN", "WARN", "WARN");
				client.delete("config/orders/data");
				await()
					.untilAsserted(() -> assertThat(levels()).containsExactly("INFO", "ERROR", "DEBUG", "TRACE", ""));
			}
		}
	}

	private static void put(KvClient client) {
		List.of("root", "shop.file", "shop.plain", "team", "sql").forEach((name) -> client.put(LEVELS + name, "warn"));
	}

	private void deleteAndAwaitLocalLevels(KvClient client) {
		client.getAll(LEVELS).forEach((entry) -> client.delete(entry.keyText()));
		await().untilAsserted(() -> assertThat(levels()).containsExactly("INFO", "ERROR", "", "", ""));
	}

	private List<String> levels() {
		return Stream.of("ROOT", "shop.file", "shop.plain", "shop.member", "org.hibernate.SQL")
			.map((name) -> Objects
				.toString(requireNonNull(this.system.getLoggerConfiguration(name)).getConfiguredLevel(), ""))
			.toList();
	}

}
