package dev.kvserver.conformance.v2;

import java.util.List;
import java.util.stream.Stream;

import dev.kvserver.testing.ChildProcess;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import dev.kvserver.conformance.cluster.ProcessCluster;
import dev.kvserver.conformance.process.CommandLine;
import dev.kvserver.conformance.process.CommandProcess;
import dev.kvserver.conformance.process.EtcdBinary;
import dev.kvserver.conformance.process.EtcdProcess;

import static org.assertj.core.api.Assertions.assertThat;

/** Real clients of the v2 API, with three members of the command. */
@Tag("v2")
class V2ClientsTests {

	private final ProcessCluster<CommandProcess> cluster = ProcessCluster.ofCommand(3, List.of("--enable-v2"));

	@AfterEach
	void stop() {
		this.cluster.close();
	}

	@Test
	void goClient() {
		try (EtcdProcess etcd = EtcdProcess.startFast(EtcdBinary.withV2(), "--enable-v2")) {
			String expected = run(List.of("etcd/bin/v2client", "127.0.0.1:" + etcd.port()));
			assertThat(expected).contains("event expire /go/session", "queue 120 true", "counter 120");
			assertThat(run(List.of("etcd/bin/v2client", startCluster()))).isEqualTo(expected);
		}
	}

	@Test
	void integrationTestsOfPythonEtcd() {
		assertThat(run(python("python_etcd.py", CommandProcess.command(List.of())))).contains("Ran 22 tests")
			.endsWith("OK\n");
	}

	/** The primary and the first member fail together, as if they shared a machine. */
	@Test
	void patroniFailsOver() {
		try (ChildProcess script = CommandLine.start(python("patroni_failover.py", List.of(startCluster())))) {
			try {
				script.readUntil("the primary runs");
				script.readUntil("the primary was killed");
				this.cluster.kill(0);
				script.readUntil("the replica was promoted");
				script.readUntil("the old primary follows, with ['before', 'after']");
				script.awaitExit();
			}
			finally {
				script.terminate();
			}
		}
	}

	private String startCluster() {
		this.cluster.startAll();
		return String.join(",", this.cluster.endpoints());
	}

	private static List<String> python(String script, List<String> arguments) {
		return Stream
			.concat(Stream.of("target/python/bin/python", "-u", "src/test/resources/v2/" + script), arguments.stream())
			.toList();
	}

	private static String run(List<String> command) {
		ChildProcess.Result result = CommandLine.run(command, "", 600);
		assertThat(result.exit()).as(result.output() + result.errors()).isZero();
		return result.output();
	}

}
