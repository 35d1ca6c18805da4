package dev.kvserver.clientonly;

import dev.kvserver.client.KvClient;
import dev.kvserver.spring.boot.test.AutoConfigureTestKv;
import dev.kvserver.spring.boot.test.KvTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.test.context.ContextConfiguration;
import org.springframework.test.context.TestContextManager;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

/** The test starter in an application without the server. */
@SpringBootTest(classes = ClientStarterTests.Application.class, webEnvironment = SpringBootTest.WebEnvironment.NONE,
		properties = { "kv.client.endpoints=127.0.0.1:1", "kv.test.replace=none" })
class TestStarterTests {

	@Test
	void contextWithoutTheFixtureStarts(@Autowired KvClient client) {
		assertThat(client.store()).isNotNull();
	}

	@ParameterizedTest
	@ValueSource(classes = { WithFixture.class, Slice.class })
	void fixtureNamesTheMissingDependency(Class<?> test) {
		assertThatIllegalStateException().isThrownBy(() -> new TestContextManager(test))
			.withMessageContaining("'dev.kvserver:kv-spring-boot-starter' with the test scope");
	}

	@SpringBootTest(classes = ClientStarterTests.Application.class)
	@AutoConfigureTestKv
	static class WithFixture {

	}

	@KvTest
	@ContextConfiguration(classes = ClientStarterTests.Application.class)
	static class Slice {

	}

}
