package dev.kvserver.comparison;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Future;
import java.util.stream.Collectors;
import java.util.stream.LongStream;

/** A running set-up. If a step fails, it ends, and the other columns go on. */
final class Column {

	private final SetUp setUp;

	private final Processes processes;

	private List<Instance> instances = List.of();

	private boolean failed;

	Column(SetUp setUp) throws IOException {
		this.setUp = setUp;
		this.processes = new Processes(Path.of("target", "runs", setUp.name()));
	}

	void start() throws IOException {
		attempt("the start", () -> this.instances = this.setUp.start(this.processes));
	}

	SetUp setUp() {
		return this.setUp;
	}

	Processes processes() {
		return this.processes;
	}

	List<Instance> instances() {
		return this.instances;
	}

	boolean hasFailed() {
		return this.failed;
	}

	void attempt(String row, Step step) throws IOException {
		try {
			if (!this.failed) {
				step.run();
			}
		}
		catch (Exception ex) {
			this.failed = true;
			System.err.println(this.setUp + " has failed in " + row + ", see target/runs: " + ex);
			this.processes.close();
		}
	}

	/** Runs a command on all instances at once. */
	List<long[]> run(String command, Duration time) throws Exception {
		List<Future<long[]>> responses = new ArrayList<>();
		for (Instance instance : this.instances) {
			responses.add(instance.send(command, time));
		}
		List<long[]> results = new ArrayList<>();
		for (Future<long[]> response : responses) {
			results.add(Instance.await(response));
		}
		return results;
	}

	/** Prints a line of the results, with one value or one for each run. */
	void write(String row, String metric, long... values) {
		System.out.println(LongStream.of(values)
			.mapToObj(Long::toString)
			.collect(Collectors.joining(" ", "= " + this.setUp + "/" + row + " " + metric + " ", "")));
	}

	interface Step {

		void run() throws Exception;

	}

}
