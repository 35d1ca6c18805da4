package dev.kvserver.comparison;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Future;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

import static java.nio.file.StandardOpenOption.APPEND;

/** A running set-up. If a step fails, it ends, and the other columns go on. */
final class Column {

	static final String CSV_HEADER = "set_up,row,metric,run_1,run_2,run_3\n";

	private final String name;

	private final SetUp setUp;

	private final Path csv;

	private final Processes processes;

	private List<Instance> instances = List.of();

	private boolean failed;

	Column(String name, SetUp setUp, boolean base, Options options) throws IOException {
		this.name = name;
		this.setUp = setUp;
		this.csv = Path.of(options.get("csv"));
		this.processes = new Processes(Path.of("target", "runs", name), options.classPath(base), options.get("jvm"));
	}

	void start() throws IOException {
		attempt("start", () -> this.instances = this.setUp.start(this.processes));
	}

	String name() {
		return this.name;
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
			System.err.println(this.name + " has failed, see target/runs: " + ex);
			write(row, "error", 1);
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

	/** Appends a line to the results, with one value or one for each run. */
	void write(String row, String metric, long... values) throws IOException {
		String line = IntStream.range(0, Cell.RUNS)
			.mapToObj((run) -> (run < values.length) ? Long.toString(values[run]) : "")
			.collect(Collectors.joining(",", this.name + "," + row + "," + metric + ",", "\n"));
		Files.writeString(this.csv, line, APPEND);
		System.out.print(line);
	}

	interface Step {

		void run() throws Exception;

	}

}
