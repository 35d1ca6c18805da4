package dev.kvserver.comparison;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.function.ToLongFunction;

/** The warm-up and the runs of one row in one column. */
final class Cell {

	static final int RUNS = 3;

	private final Column column;

	private final Row row;

	private final Duration time;

	private final List<Run> warmUps = new ArrayList<>();

	private final List<Run> runs = new ArrayList<>();

	private long compilerNanosBeforeRun;

	private long acknowledged;

	private long failures;

	private boolean warm;

	Cell(Column column, Row row, Duration time) {
		this.column = column;
		this.row = row;
		this.time = time;
	}

	Row row() {
		return this.row;
	}

	boolean needsWarmUp() {
		return !this.warm && !this.column.hasFailed();
	}

	void warmUp() throws IOException {
		attempt(() -> this.warmUps.add(run()));
	}

	/**
	 * The cell is warm if its last rate is at most a tenth above the best one before, and
	 * the compilers of a JVM have worked for a tenth of a run at most. That includes the
	 * pause since, because compilers that get no processor only seem idle.
	 */
	void checkWarmUp() throws IOException {
		attempt(() -> {
			int last = this.warmUps.size() - 1;
			long best = this.warmUps.stream().limit(last).mapToLong(Run::rate).max().orElse(-1);
			this.warm = this.warmUps.get(last).rate() <= 1.1 * best && compilerPercent() <= 10;
		});
	}

	void measure() throws IOException {
		attempt(() -> this.runs.add(run()));
	}

	private Run run() throws Exception {
		Processes processes = this.column.processes();
		this.column.run("prepare " + this.row, Duration.ZERO);
		this.compilerNanosBeforeRun = processes.compilerNanos();
		long cpuBefore = processes.cpuNanos() - this.compilerNanosBeforeRun;
		List<long[]> results = (this.row == Row.VISITOR)
				? List.of(Instance.await(this.column.instances().get(0).send("run " + this.row, this.time)))
				: this.column.run("run " + this.row, this.time);
		long cpuNanos = processes.cpuNanos() - processes.compilerNanos() - cpuBefore;
		LongSummaryStatistics operations = field(results, 0);
		long divisor = Math.max(1, operations.getSum());
		Run run = new Run(Math.round(operations.getSum() * 1e9 / field(results, 1).getMax()),
				field(results, 2).getMax(), cpuNanos / divisor, Math.round(100.0 * operations.getMin() / divisor),
				compilerPercent());
		this.acknowledged += operations.getSum();
		this.failures += field(results, 3).getSum();
		this.column.run("clean", Duration.ZERO);
		return run;
	}

	/** A field of {@link Load.Result} in all instances. */
	private static LongSummaryStatistics field(List<long[]> results, int index) {
		return results.stream().mapToLong((result) -> result[index]).summaryStatistics();
	}

	private long compilerPercent() throws IOException {
		Processes processes = this.column.processes();
		return 100 * (processes.compilerNanos() - this.compilerNanosBeforeRun) / processes.jvmCount()
				/ this.time.toNanos();
	}

	/** Checks the stored total, and writes the results if it is right. */
	void finish() throws IOException {
		attempt(() -> {
			if (this.row.hasTotal()) {
				checkTotal();
			}
			writeRuns("rate", Run::rate);
			writeRuns("p99_nanos", Run::p99Nanos);
			writeRuns("cpu_nanos", Run::cpuNanos);
			writeRuns("compiler_percent", Run::compilerPercent);
			if (this.column.instances().size() > 1 && this.row != Row.VISITOR) {
				writeRuns("slowest_percent", Run::slowestPercent);
			}
			write("failures", this.failures);
			write("warm_ups", this.warmUps.size());
			write("warm", this.warm ? 1 : 0);
		});
	}

	/** An operation that has failed may still have been applied. */
	private void checkTotal() throws Exception {
		long total = this.column.instances().get(0).ask("total " + this.row)[0];
		if (total < this.acknowledged || total > this.acknowledged + this.failures) {
			throw new IllegalStateException("The total of " + this.row + " is " + total + " after " + this.acknowledged
					+ " acknowledged and " + this.failures + " failed operations");
		}
		write("checked_total", total);
	}

	private void writeRuns(String metric, ToLongFunction<Run> value) throws IOException {
		write(metric, this.runs.stream().mapToLong(value).toArray());
	}

	private void write(String metric, long... values) throws IOException {
		this.column.write(Options.nameOf(this.row), metric, values);
	}

	private void attempt(Column.Step step) throws IOException {
		this.column.attempt(Options.nameOf(this.row), step);
	}

	private record Run(long rate, long p99Nanos, long cpuNanos, long slowestPercent, long compilerPercent) {
	}

}
