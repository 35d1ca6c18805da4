package dev.kvserver.spring.config.internal;

import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;

import com.google.protobuf.ByteString;
import dev.kvserver.spring.boot.fixture.RemoteServer;
import dev.kvserver.spring.boot.internal.settings.UnknownPropertyCheck;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.mock.env.MockEnvironment;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatException;

/** Imports that cannot be read. */
@ExtendWith(OutputCaptureExtension.class)
class KvConfigFailureTests {

	private static final String IMPORT = "spring.config.import=kv:";

	private static final String OPTIONAL = "spring.config.import=optional:kv:";

	/** No server listens on port 1. */
	private static final List<String> WITHOUT_SERVER = List.of("kv.server.mode=external",
			"kv.client.endpoints=127.0.0.1:1", "kv.client.request-timeout=200ms");

	private static void assertThatItDoesNotStart(String... properties) {
		assertThatException().isThrownBy(() -> ImportingApplication.run(properties).close());
	}

	private static String[] withoutServer(String... more) {
		return Stream.concat(WITHOUT_SERVER.stream(), Arrays.stream(more)).toArray(String[]::new);
	}

	@Test
	void misspelledPropertyIsRejected() {
		UnknownPropertyCheck.check(Binder.get(new MockEnvironment().withProperty("kv.config.allow", "a")));
		Binder misspelled = Binder.get(new MockEnvironment().withProperty("kv.config.alow", "a"));
		assertThatException().isThrownBy(() -> UnknownPropertyCheck.check(misspelled))
			.withStackTraceContaining("kv.config.alow");
	}

	@Test
	void unavailableServerFailsTheStart(CapturedOutput output) {
		assertThatItDoesNotStart(withoutServer(IMPORT));
		assertThat(output).contains("APPLICATION FAILED TO START")
			.contains("The KV server at 127.0.0.1:1 does not respond")
			.contains("Check 'kv.client.endpoints', or use 'optional:kv:'")
			.doesNotContain("\tat ");
	}

	@Test
	void optionalImportStartsWithoutTheServerAndLogsAWarning(CapturedOutput output) {
		ImportingApplication.run(withoutServer(OPTIONAL)).close();
		ImportingApplication.run(withoutServer(IMPORT, "spring.config.on-not-found=ignore")).close();
		assertThat(output.getOut().lines().filter((line) -> line.contains("No configuration is imported from 'kv:'")))
			.hasSize(2);
	}

	@Test
	void wrongPasswordFailsEvenAnOptionalImport(CapturedOutput output) {
		try (RemoteServer server = new RemoteServer(null)) {
			server.enableAuth();
			assertThatItDoesNotStart(OPTIONAL, "kv.server.mode=external", "kv.client.endpoints=" + server.endpoint(),
					"kv.client.username=root", "kv.client.password=wrong");
		}
		assertThat(output).contains("APPLICATION FAILED TO START")
			.contains("authentication failed")
			.contains("Check 'kv.client.username' and 'kv.client.password'")
			.doesNotContain("\tat ");
	}

	@Test
	void placeholderThatTheImportNeedsSaysThatProfilesComeTooLate(CapturedOutput output) {
		assertThatItDoesNotStart(withoutServer(IMPORT, "kv.client.namespace=${region}/"));
		assertThat(output).contains("'region'").contains("the files of profiles come too late");
	}

	@Test
	void documentThatCannotBeReadIsNotPrinted(CapturedOutput output) {
		try (RemoteServer server = new RemoteServer(null)) {
			server.server()
				.store()
				.put("config/orders/data", ByteString.copyFromUtf8("a: 1\npassword: *hunter2"), Duration.ofSeconds(30));
			assertThatItDoesNotStart(IMPORT, "kv.config.format=yaml", "kv.server.mode=external",
					"kv.client.endpoints=" + server.endpoint());
		}
		assertThat(output).contains("The key 'config/orders/data' cannot be read")
			.contains("line 2, column 11")
			.contains("--kv.config.enabled=false")
			.doesNotContain("hunter2");
	}

}
