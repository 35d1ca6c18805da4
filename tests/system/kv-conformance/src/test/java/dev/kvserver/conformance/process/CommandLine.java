package dev.kvserver.conformance.process;

import java.time.Duration;
import java.util.List;

import dev.kvserver.testing.ChildProcess;

/** Runs clients and tools, without the settings of etcdctl in the environment. */
public final class CommandLine {

	private static final long TIMEOUT_SECONDS = 60;

	private CommandLine() {
	}

	/**
	 * Runs a program with a timeout of one minute.
	 * @param command the program and its arguments
	 * @param input the standard input
	 * @return the exit code and the output
	 */
	public static ChildProcess.Result run(List<String> command, String input) {
		return run(command, input, TIMEOUT_SECONDS);
	}

	/**
	 * Runs a program.
	 * @param command the program and its arguments
	 * @param input the standard input
	 * @param timeoutSeconds the timeout
	 * @return the exit code and the output
	 */
	public static ChildProcess.Result run(List<String> command, String input, long timeoutSeconds) {
		return prepare(command, timeoutSeconds).input(input).separateErrors().run();
	}

	/**
	 * Starts a program that runs until it is closed.
	 * @param command the program and its arguments
	 * @return the running program
	 */
	public static ChildProcess start(List<String> command) {
		return prepare(command, TIMEOUT_SECONDS).start();
	}

	private static ChildProcess.Builder prepare(List<String> command, long timeoutSeconds) {
		return ChildProcess.of(command).withoutVariables("ETCDCTL_").timeout(Duration.ofSeconds(timeoutSeconds));
	}

}
