package dev.kvserver.spring.boot.test;

import dev.kvserver.client.KvClient;
import dev.kvserver.server.KvServer;
import dev.kvserver.spring.boot.test.AutoConfigureTestKv.Replace;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.SpringBootConfiguration;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.context.ApplicationContext;

import static org.assertj.core.api.Assertions.assertThat;

/** A test of an application with an external server, which must not be emptied. */
@SpringBootTest(properties = { "kv.server.mode=external", "kv.client.endpoints=127.0.0.1:1" })
@AutoConfigureTestKv(replace = Replace.NONE)
class ExternalServerTests {

	@Test
	void applicationStarts(@Autowired ApplicationContext context) {
		assertThat(context.getBeanProvider(TestKv.class).stream()).isEmpty();
		assertThat(context.getBean(KvClient.class)).isNotNull();
	}

	@Nested
	@SpringBootTest(classes = Application.class, properties = "kv.client.endpoints=127.0.0.1:1")
	class WithTheSettingsOfTheClientStarter {

		@Test
		void noServerIsStarted(@Autowired ApplicationContext context) {
			assertThat(context.getBeanNamesForType(KvServer.class)).isEmpty();
		}

	}

	@SpringBootConfiguration(proxyBeanMethods = false)
	@EnableAutoConfiguration
	static class Application {

	}

}
