package dev.kvserver.spring.boot.test;

import dev.kvserver.spring.config.KvConfigChangedEvent;
import org.junit.jupiter.api.MethodOrderer.OrderAnnotation;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;

import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.SpringBootConfiguration;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.context.event.EventListener;
import org.springframework.core.env.Environment;

import static org.assertj.core.api.Assertions.assertThat;

/** Imported configuration between test methods. The watch is too slow to help. */
@SpringBootTest(properties = { "spring.config.import=kv:", "kv.config.allow=limit,limits", "kv.config.settle-time=1h" })
@AutoConfigureTestKv
@TestMethodOrder(OrderAnnotation.class)
class ImportedValuesTests {

	@Test
	@Order(1)
	@KvData("classpath:configuration.json")
	void fixtureIsImportedBeforeTheMethod(@Autowired Application application) {
		assertThat(application.limit).isEqualTo("7");
	}

	@Test
	@Order(2)
	void nextMethodDoesNotSeeItEvenIfAListenerFailsWithoutIt(@Autowired Environment environment) {
		assertThat(environment.getProperty("limit")).isNull();
	}

	@SpringBootConfiguration(proxyBeanMethods = false)
	@EnableAutoConfiguration
	static class Application {

		private final Environment environment;

		private volatile String limit = "";

		Application(Environment environment) {
			this.environment = environment;
		}

		@EventListener(KvConfigChangedEvent.class)
		void changed() {
			this.limit = this.environment.getRequiredProperty("limit");
		}

	}

}
