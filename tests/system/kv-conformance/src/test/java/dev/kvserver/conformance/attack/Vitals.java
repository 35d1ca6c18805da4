package dev.kvserver.conformance.attack;

import java.io.IOException;
import java.util.List;
import java.util.regex.Pattern;

import dev.kvserver.testing.ChildProcess;

import static org.assertj.core.api.Assertions.assertThat;

/** The signs that a server process is healthy. */
final class Vitals {

	private static final Pattern THREAD = Pattern
		.compile("(?m)^\"(kv-(?:accept|serve|apply|watch|lease|supervisor|retention)[^\"]*)\"");

	private Vitals() {
	}

	/** Returns the names of the threads that must keep running. */
	static List<String> threads(long pid) throws IOException {
		String dump = dump(pid);
		assertThat(dump).containsPattern(THREAD);
		return THREAD.matcher(dump).results().map((match) -> match.group(1)).toList();
	}

	/** Returns the stack traces of all threads. */
	static String dump(long pid) {
		return ChildProcess.of(ChildProcess.jdkTool("jcmd"), Long.toString(pid), "Thread.print").run().output();
	}

	/**
	 * Whether a line of the log reports a failure of the server, or is part of a stack
	 * trace.
	 */
	static boolean isFailure(String line) {
		return line.contains(" ERROR ") || line.contains("OutOfMemoryError") || line.startsWith("\tat ");
	}

}
