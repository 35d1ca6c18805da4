package dev.kvserver.spring.boot.test;

import java.nio.file.Path;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

import dev.kvserver.client.KvClient;
import dev.kvserver.spring.config.KvConfigChangedEvent;
import org.junit.jupiter.api.Test;

import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.SpringBootConfiguration;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.context.event.EventListener;
import org.springframework.core.env.Environment;

import static org.assertj.core.api.Assertions.assertThat;

/** A test of an application that imports its configuration. */
@SpringBootTest(properties = "spring.config.name=importing")
class ImportIsolationTests {

	@Test
	void configurationIsReadFromTheTestServer(@Autowired KvClient client, @Autowired Environment environment,
			@Autowired Application application) throws InterruptedException {
		assertThat(Path.of("target/imported-by-the-application")).doesNotExist();
		client.put("config/orders/limit", "7");
		assertThat(application.changes.poll(30, TimeUnit.SECONDS)).isNotNull();
		assertThat(environment.getProperty("limit")).isEqualTo("7");
	}

	@SpringBootConfiguration(proxyBeanMethods = false)
	@EnableAutoConfiguration
	static class Application {

		private final BlockingQueue<KvConfigChangedEvent> changes = new LinkedBlockingQueue<>();

		@EventListener
		void changed(KvConfigChangedEvent event) {
			this.changes.add(event);
		}

	}

}
