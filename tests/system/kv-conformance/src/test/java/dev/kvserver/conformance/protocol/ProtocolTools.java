package dev.kvserver.conformance.protocol;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

import dev.kvserver.conformance.process.CommandLine;
import dev.kvserver.testing.ChildProcess;

/** Runs the programs in the directory {@code http2} of this module. */
final class ProtocolTools {

	private static final int TIMEOUT_SECONDS = 180;

	private ProtocolTools() {
	}

	/**
	 * Runs a program.
	 * @return the exit code and the output
	 * @throws AssertionError if the program was not built, or does not end
	 */
	static ChildProcess.Result run(String program, String... arguments) {
		Path binary = Path.of(System.getProperty("basedir", "."), "http2", "bin", program).toAbsolutePath();
		if (!Files.isExecutable(binary)) {
			throw new AssertionError("Not built: " + binary);
		}
		List<String> command = new ArrayList<>(List.of(binary.toString()));
		command.addAll(List.of(arguments));
		return CommandLine.run(command, "", TIMEOUT_SECONDS);
	}

}
