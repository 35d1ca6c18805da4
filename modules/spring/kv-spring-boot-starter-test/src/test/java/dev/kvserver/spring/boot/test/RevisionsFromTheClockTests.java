package dev.kvserver.spring.boot.test;

import dev.kvserver.client.KvClient;
import org.junit.jupiter.api.RepeatedTest;

import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.SpringBootConfiguration;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.test.context.SpringBootTest;

import static org.assertj.core.api.Assertions.assertThat;

/** A test or a configuration file can ask for the revisions that a deployment has. */
@SpringBootTest(properties = "spring.config.import=classpath:revisions.properties")
@AutoConfigureTestKv
class RevisionsFromTheClockTests {

	@RepeatedTest(2)
	void revisionDoesNotFitIntoAnInt(@Autowired KvClient client) {
		assertThat(client.getAll("")).isEmpty();
		assertThat(client.put("key", "value")).isGreaterThan(Integer.MAX_VALUE);
	}

	@SpringBootConfiguration(proxyBeanMethods = false)
	@EnableAutoConfiguration
	static class Application {

	}

}
