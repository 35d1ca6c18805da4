package dev.kvserver.spring.boot.test;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;

import com.google.protobuf.ByteString;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import dev.kvserver.server.KvServer;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.spring.boot.test.AutoConfigureTestKv.Namespace;
import dev.kvserver.spring.boot.test.AutoConfigureTestKv.Replace;
import dev.kvserver.spring.boot.test.AutoConfigureTestKv.Reset;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.context.annotation.Bean;
import org.springframework.test.context.DynamicPropertyRegistry;
import org.springframework.test.context.DynamicPropertySource;
import org.springframework.test.context.TestContextManager;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

/** Tests of an application whose data outlasts it. */
class DurableStoreTests {

	private static final Duration TIMEOUT = Duration.ofSeconds(30);

	@TempDir
	static Path directory;

	@TempDir
	static Path backups;

	@BeforeEach
	void writeAnOrder() {
		try (KvServer server = open()) {
			server.store().put("orders/1", ByteString.EMPTY, TIMEOUT);
		}
	}

	@ParameterizedTest
	@ValueSource(classes = { NotReplaced.class, BeforeClass.class, WithABean.class })
	void automaticResetIsRefused(Class<?> test) {
		assertThatIllegalStateException().isThrownBy(() -> run(test)).withMessageContaining("'reset = NEVER'");
		assertThat(hasTheOrder()).isTrue();
	}

	@Test
	void storeInMemoryIsNotErasedIfItHasBackups() {
		assertThatIllegalStateException().isThrownBy(() -> run(WithBackups.class))
			.withMessageContaining("'reset = NEVER'");
	}

	@Test
	void namespaceOfATestLeavesTheOtherKeysAlone() throws Exception {
		run(WithNamespaces.class);
		assertThat(hasTheOrder()).isTrue();
	}

	@Test
	void testCanEraseTheStoreItself() throws Exception {
		run(NeverReset.class);
		assertThat(hasTheOrder()).isFalse();
	}

	/** Calls Spring's listeners around a test method that resets the server. */
	private static void run(Class<?> type) throws Exception {
		TestContextManager manager = new TestContextManager(type);
		Object test = type.getDeclaredConstructor().newInstance();
		try {
			manager.beforeTestClass();
			manager.beforeTestMethod(test, Object.class.getMethod("toString"));
			manager.getTestContext().getApplicationContext().getBean(TestKv.class).reset();
			manager.afterTestMethod(test, Object.class.getMethod("toString"), null);
		}
		finally {
			manager.getTestContext().markApplicationContextDirty(null);
		}
	}

	private static boolean hasTheOrder() {
		try (KvServer server = open()) {
			return server.store().get("orders/1", TIMEOUT) != null;
		}
	}

	private static KvServer open() {
		return KvServer.open(KvServerOptions.builder().dataDirectory(directory).build());
	}

	@SpringBootTest(classes = IsolationDefaultsTests.Application.class, properties = "kv.server.listen.enabled=false")
	@AutoConfigureTestKv(replace = Replace.NONE)
	static class NotReplaced {

		@DynamicPropertySource
		static void store(DynamicPropertyRegistry properties) {
			properties.add("kv.server.store.data-dir", () -> directory.toString());
		}

	}

	@AutoConfigureTestKv(replace = Replace.NONE, reset = Reset.BEFORE_CLASS)
	static class BeforeClass extends NotReplaced {

	}

	@AutoConfigureTestKv(replace = Replace.NONE, reset = Reset.NEVER)
	static class NeverReset extends NotReplaced {

	}

	@AutoConfigureTestKv(replace = Replace.NONE, namespace = Namespace.PER_TEST)
	static class WithNamespaces extends NotReplaced {

	}

	@SpringBootTest(classes = IsolationDefaultsTests.Application.class, properties = "kv.server.listen.enabled=false")
	@AutoConfigureTestKv(replace = Replace.NONE)
	static class WithBackups {

		@DynamicPropertySource
		static void store(DynamicPropertyRegistry properties) throws IOException {
			Files.createDirectories(backups.resolve("timelines"));
			properties.add("kv.backup.location", () -> backups.toUri().toString());
		}

	}

	@SpringBootTest(classes = { IsolationDefaultsTests.Application.class, OwnOptions.class })
	@AutoConfigureTestKv
	static class WithABean {

	}

	static class OwnOptions {

		@Bean
		KvServerOptions options() {
			return KvServerOptions.builder().dataDirectory(directory).build();
		}

	}

}
