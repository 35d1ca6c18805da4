package dev.kvserver.comparison;

import java.io.BufferedReader;
import java.io.BufferedWriter;
import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/**
 * The driver's side of a {@link ComparisonApplication}.
 */
final class Instance {

	/** Its JVM. */
	private final Process process;

	Instance(Process process) {
		this.process = process;
	}

	Process process() {
		return this.process;
	}

	/** Sends a command. The previous one must have its response. */
	Future<long[]> send(String command, Duration time) throws IOException {
		BufferedWriter input = this.process.outputWriter();
		input.write(command + " " + time.toNanos() + "\n");
		input.flush();
		return Load.start(this::receive);
	}

	long[] ask(String command) throws Exception {
		return await(send(command, Duration.ZERO));
	}

	static long[] await(Future<long[]> response) throws Exception {
		return response.get(10, TimeUnit.MINUTES);
	}

	private long[] receive() throws IOException {
		BufferedReader output = this.process.inputReader();
		for (String line = output.readLine(); line != null; line = output.readLine()) {
			if (line.startsWith(ComparisonApplication.RESPONSE)) {
				return Arrays.stream(line.substring(1).split(" "))
					.filter((number) -> !number.isEmpty())
					.mapToLong(Long::parseLong)
					.toArray();
			}
		}
		throw new IOException("The application has exited");
	}

}
