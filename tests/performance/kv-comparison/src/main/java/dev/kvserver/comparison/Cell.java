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

	private static final int MAX_COMPILER_PERCENT = 10;

	private final Column column;

	private final Work work;

	private final Row row;

	private final Duration time;

	private final List<Run> warmUps = new ArrayList<>();

	/** The last runs, which count. */
	private final List<Run> runs = new ArrayList<>();

	private long compilerNanosBeforeRun;

	/** What earlier cells of the row have added to its total. */
	private long totalBefore;

	private long acknowledged;

	private long failures;

	private boolean warmedUp;

	Cell(Column column, Work work, Duration time) {
		this.column = column;
		this.work = work;
		this.row = work.row();
		// A wait cannot be much longer than its run.
		this.time = (this.row == Row.SHARED_LOCK) ? time.multipliedBy(3) : time;
		this.warmedUp = this.row == Row.IDLE_LOCK || this.row == Row.SHARED_LOCK;
	}

	void begin() throws IOException {
		attempt(() -> this.totalBefore = this.row.hasTotal() ? total() : 0);
	}

	/** Whether the warm-up has not ended, or compilers were busy in the runs after it. */
	boolean isCold() {
		double compilerPercent = this.runs.stream().mapToLong(Run::compilerPercent).average().orElse(0);
		return !this.column.hasFailed() && (!this.warmedUp || compilerPercent > MAX_COMPILER_PERCENT);
	}

	void warmUp() throws IOException {
		attempt(() -> this.warmUps.add(run()));
	}

	/**
	 * The warm-up ends if the last rate is at most a tenth above the best one before, and
	 * the compilers of a JVM have worked for a tenth of a run at most. That includes the
	 * pause since, because compilers that get no processor only seem idle.
	 */
	void checkWarmUp() throws IOException {
		attempt(() -> {
			int last = this.warmUps.size() - 1;
			long best = this.warmUps.stream().limit(last).mapToLong(Run::rate).max().orElse(-1);
			long rate = this.warmUps.get(last).rate();
			long compilerPercent = compilerPercent();
			this.warmedUp = rate <= 1.1 * best && compilerPercent <= MAX_COMPILER_PERCENT;
			System.err.printf("%s/%s, warm-up %d: %d/s, compilers %d %%%n", this.column.setUp(), this.work.name(),
					last + 1, rate, compilerPercent);
		});
	}

	void measure() throws IOException {
		if (this.runs.size() == RUNS) {
			this.warmUps.add(this.runs.remove(0));
		}
		attempt(() -> this.runs.add(run()));
	}

	private Run run() throws Exception {
		Processes processes = this.column.processes();
		this.column.run("prepare " + this.row, Duration.ZERO);
		this.compilerNanosBeforeRun = processes.compilerNanos();
		long cpuBefore = processes.cpuNanos() - this.compilerNanosBeforeRun;
		List<long[]> results = switch (this.row) {
			case VISITOR -> runOn(0);
			// The instances take turns, since one of them may be the leader.
			case IDLE_LOCK -> runOn((this.warmUps.size() + this.runs.size()) % this.column.instances().size());
			default -> this.column.run("run " + this.work.name(), this.time);
		};
		long cpuNanos = processes.cpuNanos() - processes.compilerNanos() - cpuBefore;
		long operations = field(results, 0).getSum();
		this.acknowledged += operations;
		this.failures += field(results, 3).getSum();
		return new Run(Math.round(operations * 1e9 / field(results, 1).getMax()), field(results, 2).getMax(),
				cpuNanos / Math.max(1, operations), compilerPercent(), field(results, 4).getMax());
	}

	private List<long[]> runOn(int instance) throws Exception {
		return List
			.of(Instance.await(this.column.instances().get(instance).send("run " + this.work.name(), this.time)));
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
			if (this.row == Row.SHARED_LOCK) {
				writeRuns("wait_nanos", Run::waitNanos);
			}
			write("failures", this.failures);
			write("warm", isCold() ? 0 : 1);
		});
	}

	/** An operation that has failed may still have been applied. */
	private void checkTotal() throws Exception {
		long total = total() - this.totalBefore;
		if (total < this.acknowledged || total > this.acknowledged + this.failures) {
			throw new IllegalStateException("The total of " + this.row + " is " + total + " after " + this.acknowledged
					+ " acknowledged and " + this.failures + " failed operations");
		}
	}

	private long total() throws Exception {
		return this.column.instances().get(0).ask("total " + this.row)[0];
	}

	private void writeRuns(String metric, ToLongFunction<Run> value) {
		write(metric, this.runs.stream().mapToLong(value).toArray());
	}

	private void write(String metric, long... values) {
		this.column.write(this.work.name(), metric, values);
	}

	private void attempt(Column.Step step) throws IOException {
		this.column.attempt(this.work.name(), step);
	}

	private record Run(long rate, long p99Nanos, long cpuNanos, long compilerPercent, long waitNanos) {
	}

}
