package dev.kvserver.spring.boot.test;

import dev.kvserver.client.KvClient;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Test;

import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.SpringBootConfiguration;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.test.context.SpringBootTest;

import static org.assertj.core.api.Assertions.assertThat;

/** A test has the kind of revisions that a deployment of the application has. */
class RevisionsInTestsTests {

	@Nested
	@SpringBootTest(classes = Application.class)
	class WithoutTheAnnotation {

		@Test
		void revisionDoesNotFitIntoAnInt(@Autowired KvClient client) {
			assertThat(client.put("key", "value")).isGreaterThan(Integer.MAX_VALUE);
		}

	}

	@Nested
	@SpringBootTest(classes = Application.class)
	@AutoConfigureTestKv
	class WithTheAnnotation {

		@RepeatedTest(2)
		void revisionDoesNotFitIntoAnInt(@Autowired KvClient client) {
			assertThat(client.getAll("")).isEmpty();
			assertThat(client.put("key", "value")).isGreaterThan(Integer.MAX_VALUE);
		}

	}

	@Nested
	@SpringBootTest(classes = Application.class, properties = "spring.config.import=classpath:revisions.properties")
	@AutoConfigureTestKv
	class WithTheRevisionsOfEtcd {

		@Test
		void firstWriteHasTheSecondRevision(@Autowired KvClient client) {
			assertThat(client.put("key", "value")).isEqualTo(2);
		}

	}

	@SpringBootConfiguration(proxyBeanMethods = false)
	@EnableAutoConfiguration
	static class Application {

	}

}
