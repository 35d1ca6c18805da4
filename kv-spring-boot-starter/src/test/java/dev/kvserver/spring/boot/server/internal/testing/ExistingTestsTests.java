package dev.kvserver.spring.boot.server.internal.testing;

import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.SpringBootConfiguration;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.test.context.ActiveProfiles;
import org.springframework.test.context.DynamicPropertyRegistry;
import org.springframework.test.context.DynamicPropertySource;

import dev.kvserver.client.KvClient;
import dev.kvserver.client.value.KvCodec;
import dev.kvserver.client.value.KvValues;
import dev.kvserver.server.KvServer;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests of an application that has the settings of a cluster, and no test starter. */
@SpringBootTest(classes = ExistingTestsTests.Application.class, webEnvironment = SpringBootTest.WebEnvironment.NONE,
		properties = "spring.config.name=deployed")
class ExistingTestsTests {

	@Test
	void serverIsInMemoryOnAFreePort(@Autowired KvServer server) {
		assertThat(server.port()).isNotEqualTo(2379);
		assertThat(server.options().store().dataDirectory()).isNull();
		assertThat(server.options().cluster().peers()).isNull();
	}

	@Test
	void secretsOfTheDeploymentAreNotNeeded(@Autowired KvClient client) {
		KvValues<String> cards = KvValues.of(client, "cards/", KvCodec.text()).encrypted();
		cards.put("a", "private");
		assertThat(cards.get("a")).isEqualTo("private");
	}

	@Test
	void sliceDoesNotNeedTheVariablesOfTheServer() {
		StandardEnvironment environment = new StandardEnvironment();
		TestPropertyValues.of("kv.server.auth.enabled=${USERS_ENABLED}").applyTo(environment);
		IsolationDefaults.add(environment, true);
		assertThat(environment.getProperty("kv.server.mode")).isEqualTo("standalone");
	}

	@Nested
	class SecondContext {

		@DynamicPropertySource
		static void name(DynamicPropertyRegistry registry) {
			registry.add("kv.server.name", () -> "second");
		}

		@Test
		void propertiesOfTheTestApply(@Autowired KvServer server) {
			assertThat(server.options().name()).isEqualTo("second");
		}

	}

	@Nested
	@ActiveProfiles("external")
	class ExternalInTheFiles {

		@Test
		void testHasItsOwnServer(@Autowired ObjectProvider<KvServer> servers) {
			assertThat(servers.stream()).hasSize(1);
		}

	}

	@Nested
	@SpringBootTest(classes = Application.class, webEnvironment = SpringBootTest.WebEnvironment.NONE,
			properties = { "spring.config.name=deployed", "kv.server.mode=external" })
	class WithoutAServer {

		@Test
		void importDoesNotWaitForAServer(@Autowired ObjectProvider<KvServer> servers,
				@Autowired ConfigurableEnvironment environment) {
			assertThat(servers.stream()).isEmpty();
			assertThat(environment.getPropertySources())
				.noneMatch((source) -> source.getClass().getName().startsWith("dev.kvserver."));
		}

	}

	@SpringBootConfiguration(proxyBeanMethods = false)
	@EnableAutoConfiguration
	static class Application {

	}

}
