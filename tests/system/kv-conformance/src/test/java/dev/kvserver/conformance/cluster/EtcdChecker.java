package dev.kvserver.conformance.cluster;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

import dev.kvserver.conformance.process.CommandLine;
import dev.kvserver.testing.ChildProcess;

/**
 * The validator of etcd's robustness tests, which checks with porcupine whether a history
 * is linearizable. {@code .ci/run} builds it.
 */
final class EtcdChecker {

	private static final Path PROGRAM = Path.of(System.getProperty("basedir", "."), "etcd-tests", "bin", "linearizable")
		.toAbsolutePath();

	private static final long TIMEOUT_SECONDS = 1_800;

	private EtcdChecker() {
	}

	static boolean isBuilt() {
		return Files.isExecutable(PROGRAM);
	}

	/**
	 * Checks a history if the program was built.
	 * @param directory an empty directory for the report
	 * @param history the history
	 * @throws AssertionError if the history is not valid
	 */
	static void verifyIfBuilt(Path directory, RecordedHistory history) {
		if (isBuilt()) {
			verify(directory, history);
		}
	}

	/**
	 * Checks a history.
	 * @param directory an empty directory for the report
	 * @param history the history
	 * @throws AssertionError if the history is not valid
	 */
	static void verify(Path directory, RecordedHistory history) {
		EtcdReport.write(directory, history);
		ChildProcess.Result result = CommandLine.run(List.of(PROGRAM.toString(), directory.toString()), "",
				TIMEOUT_SECONDS);
		if (result.exit() != 0) {
			throw new AssertionError("etcd's checker has rejected the history:\n" + result.output() + result.errors());
		}
	}

}
