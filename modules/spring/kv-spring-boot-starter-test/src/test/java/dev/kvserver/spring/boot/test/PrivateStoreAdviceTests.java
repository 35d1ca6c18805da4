package dev.kvserver.spring.boot.test;

import java.io.IOException;
import java.nio.file.Path;
import java.util.UUID;

import dev.kvserver.client.KvClient;
import dev.kvserver.server.KvServer;
import dev.kvserver.spring.boot.autoconfigure.KvClientAutoConfiguration;
import dev.kvserver.spring.boot.autoconfigure.KvCoordinationAutoConfiguration;
import dev.kvserver.spring.boot.leader.KvLeaderOnly;
import dev.kvserver.spring.boot.server.autoconfigure.KvClientPortAutoConfiguration;
import dev.kvserver.spring.boot.server.autoconfigure.KvServerAutoConfiguration;
import dev.kvserver.testing.Ports;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;

import static dev.kvserver.testing.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatException;

/** Follows each choice that is offered when a private store fails the start. */
@ExtendWith(OutputCaptureExtension.class)
class PrivateStoreAdviceTests {

	private static final String PRIVATE = "but its KV store is private";

	@Test
	@Tag("integration")
	void clusterFormsAfterTheFailedStart(@TempDir Path data, CapturedOutput output) throws IOException {
		String directory = "kv.server.store.data-dir=" + data;
		assertThatException().isThrownBy(() -> deploy(directory + "/a", "spring.config.import=optional:kv:"));
		assertThat(output).contains("APPLICATION FAILED TO START", "1. Only one", "3. A cluster", "4. An external");
		assertThat(data).isEmptyDirectory();
		int logged = output.length();
		String members = "kv.cluster.members=a=https://127.0.0.1:%d,b=https://127.0.0.1:%d".formatted(Ports.reserve(),
				Ports.reserve());
		String secret = "kv.cluster.secret=" + UUID.randomUUID();
		try (ConfigurableApplicationContext first = deploy(members, secret, "kv.server.name=a", directory + "/a");
				ConfigurableApplicationContext second = deploy(members, secret, "kv.server.name=b", directory + "/b")) {
			assertShared(first, second);
		}
		assertThat(output.toString().substring(logged)).doesNotContain(PRIVATE);
	}

	@Test
	void moduleThatIsPresentIsNotAdvised(CapturedOutput output) {
		assertThatException().isThrownBy(() -> deploy());
		assertThat(output).contains("3. A cluster: set 'kv.cluster.secret'");
	}

	@Test
	void standaloneServerStartsAndServesAsAnExternalOne(CapturedOutput output) {
		try (ConfigurableApplicationContext server = deploy("kv.server.mode=standalone");
				ConfigurableApplicationContext client = deploy("kv.server.mode=external",
						"kv.client.endpoints=127.0.0.1:" + server.getBean(KvServer.class).port())) {
			assertShared(server, client);
		}
		assertThat(output).doesNotContain(PRIVATE);
	}

	private static void assertShared(ApplicationContext first, ApplicationContext second) {
		await().ignoreExceptions().untilAsserted(() -> {
			first.getBean(KvClient.class).put("shared", "yes");
			assertThat(second.getBean(KvClient.class).get("shared")).isNotNull();
		});
	}

	private static ConfigurableApplicationContext deploy(String... properties) {
		SpringApplicationBuilder application = new SpringApplicationBuilder(Shop.class).web(WebApplicationType.NONE)
			.properties("spring.config.name=none", "kv.server.listen.addresses=127.0.0.1:0")
			.properties(properties);
		return application.run();
	}

	@ImportAutoConfiguration({ KvServerAutoConfiguration.class, KvClientPortAutoConfiguration.class,
			KvClientAutoConfiguration.class, KvCoordinationAutoConfiguration.class })
	static class Shop {

		@KvLeaderOnly
		void report() {
		}

	}

}
