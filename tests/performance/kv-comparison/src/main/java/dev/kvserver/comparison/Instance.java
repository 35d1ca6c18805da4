package dev.kvserver.comparison;

import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

import dev.kvserver.testing.ChildProcess;

/**
 * The driver's side of a {@link ComparisonApplication}.
 */
final class Instance {

	/** Its JVM. */
	private final ChildProcess process;

	Instance(ChildProcess process) {
		this.process = process;
	}

	ChildProcess process() {
		return this.process;
	}

	/** Sends a command. The previous one must have its response. */
	Future<long[]> send(String command, Duration time) throws IOException {
		this.process.writeLine(command + " " + time.toNanos());
		return Load.start(this::receive);
	}

	long[] ask(String command) throws Exception {
		return await(send(command, Duration.ZERO));
	}

	static long[] await(Future<long[]> response) throws Exception {
		return response.get(10, TimeUnit.MINUTES);
	}

	private long[] receive() {
		List<String> lines = this.process.readUntil((line) -> line.startsWith(ComparisonApplication.RESPONSE));
		return Arrays.stream(lines.get(lines.size() - 1).substring(1).split(" "))
			.filter((number) -> !number.isEmpty())
			.mapToLong(Long::parseLong)
			.toArray();
	}

}
