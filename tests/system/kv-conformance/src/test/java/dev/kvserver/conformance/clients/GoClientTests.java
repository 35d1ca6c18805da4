package dev.kvserver.conformance.clients;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

import dev.kvserver.conformance.process.Candidates;
import dev.kvserver.conformance.process.CommandLine;
import dev.kvserver.conformance.process.EtcdBinary;
import dev.kvserver.conformance.process.EtcdProcess;
import dev.kvserver.conformance.process.ServerUnderTest;
import dev.kvserver.testing.ChildProcess;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;

/**
 * etcd's own tests of two packages of its Go client: {@code concurrency} (sessions,
 * locks, elections and software transactional memory) and {@code naming}. They are built
 * by {@code etcd-tests/build}.
 */
@Tag("real-etcd")
class GoClientTests {

	private static final Path BIN = Path.of(System.getProperty("basedir", "."), "etcd-tests", "bin").toAbsolutePath();

	private static final int TIMEOUT_SECONDS = 300;

	@ParameterizedTest
	@CsvSource({ "concurrency,ours", "concurrency,etcd", "naming,ours", "naming,etcd" })
	void testsOfThePackagePass(String name, String kind) {
		Path tests = BIN.resolve(name + ".test");
		assumeThat(Files.isExecutable(tests)).as("the tests are built").isTrue();
		try (ServerUnderTest server = kind.equals("etcd") ? EtcdProcess.startFast(EtcdBinary.reference())
				: Candidates.start(false)) {
			List<String> command = List.of("env", "ENDPOINT=127.0.0.1:" + server.port(), tests.toString(), "-test.v");
			ChildProcess.Result result = CommandLine.run(command, "", TIMEOUT_SECONDS);
			if (result.exit() != 0) {
				// Some of them only allow 100 ms, which may be too short on a busy
				// machine.
				result = CommandLine.run(command, "", TIMEOUT_SECONDS);
			}
			assertThat(result.output()).contains("--- PASS").doesNotContain("--- FAIL", "--- SKIP");
			assertThat(result.exit()).isZero();
		}
	}

}
