package dev.kvserver.comparison;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Future;

/**
 * Measures the tables of docs/reference/comparison.md, and appends the results to a CSV
 * file. All set-ups of a table are up at the same time, and take turns in each row.
 */
public final class Comparison {

	private static final long IDLE_NANOS = Duration.ofMillis(125).toNanos();

	private static final Duration INVALIDATION = Duration.ofSeconds(2);

	private static final Duration BEFORE_KILL = Duration.ofSeconds(2);

	private static final Duration KILL = BEFORE_KILL.plusSeconds(8);

	private final Options options;

	private final Duration runTime;

	private final List<Column> columns = new ArrayList<>();

	private final List<Column> invalidating = new ArrayList<>();

	private final List<Column> killed = new ArrayList<>();

	private Comparison(Options options) {
		this.options = options;
		this.runTime = options.time("run-seconds");
	}

	public static void main(String[] args) throws IOException {
		Options options = new Options(args);
		Path csv = Path.of(options.get("csv"));
		if (!Files.exists(csv)) {
			Files.writeString(csv, Column.CSV_HEADER);
		}
		boolean failed = false;
		for (List<SetUp> table : SetUp.tables()) {
			Comparison comparison = new Comparison(options);
			try {
				comparison.start(table);
				comparison.measure();
			}
			finally {
				for (Column column : comparison.columns) {
					failed |= column.hasFailed();
					column.processes().close();
				}
			}
		}
		System.exit(failed ? 1 : 0);
	}

	private void start(List<SetUp> table) throws IOException {
		for (SetUp setUp : table) {
			start(setUp, false);
			if (setUp.isKvServer() && !this.options.get("base").isEmpty()) {
				start(setUp, true);
			}
		}
		for (Column column : this.columns) {
			column.attempt("start", () -> column.run("start", Duration.ZERO));
		}
	}

	private void start(SetUp setUp, boolean base) throws IOException {
		String name = Options.nameOf(setUp) + (base ? "_base" : "");
		if (!name.matches(this.options.get("set-ups"))) {
			return;
		}
		Column column = new Column(name, setUp, base, this.options);
		this.columns.add(column);
		column.start();
		if (setUp.isCluster() && this.options.selects(name, "invalidation")) {
			this.invalidating.add(column);
		}
		if (setUp.isCluster() && this.options.selects(name, "kill")) {
			this.killed.add(column);
		}
	}

	private void measure() throws IOException {
		for (Row row : Row.values()) {
			List<Cell> cells = cells(row);
			long deadline = System.nanoTime() + this.options.time("warm-up-seconds").toNanos();
			warmUp(cells, deadline);
			takeTurns(cells, deadline);
			for (Cell cell : cells) {
				cell.finish();
			}
		}
		for (Column column : this.invalidating) {
			column.attempt("invalidation", () -> invalidation(column));
		}
		for (Column column : this.killed) {
			column.attempt("kill", () -> kill(column));
			column.processes().close();
		}
	}

	private List<Cell> cells(Row row) throws IOException {
		String name = Options.nameOf(row);
		List<Cell> cells = new ArrayList<>();
		for (Column column : this.columns) {
			column.attempt(name, () -> {
				if (this.options.selects(column.name(), name) && column.setUp().measures(row)
						&& column.instances().get(0).ask("supports " + row)[0] == 1) {
					cells.add(new Cell(column, row, this.runTime));
				}
			});
		}
		return cells;
	}

	/** Each round ends with a pause, in which the compilers of all JVMs catch up. */
	private void warmUp(List<Cell> cells, long deadline) throws IOException {
		List<Cell> cold = cells;
		while (!cold.isEmpty() && System.nanoTime() - deadline < 0) {
			for (Cell cell : cold) {
				cell.warmUp();
			}
			awaitIdle(System.nanoTime() + 5 * this.runTime.toNanos());
			for (Cell cell : cold) {
				cell.checkWarmUp();
			}
			cold = cold.stream().filter(Cell::isCold).toList();
		}
	}

	/** Only the last rounds count, and more follow if compilers have disturbed them. */
	private void takeTurns(List<Cell> cells, long deadline) throws IOException {
		for (int round = 0; round < Cell.RUNS
				|| (cells.stream().anyMatch(Cell::isCold) && System.nanoTime() - deadline < 0); round++) {
			for (int i = 0; i < cells.size(); i++) {
				awaitIdle(System.nanoTime() + this.runTime.toNanos());
				cells.get((round + i) % cells.size()).measure();
			}
		}
	}

	/**
	 * Waits until all set-ups together use less than a quarter of a core, and have no
	 * work left.
	 */
	private void awaitIdle(long deadline) {
		boolean busy;
		do {
			long before = cpuNanos();
			Load.pause(IDLE_NANOS);
			busy = cpuNanos() - before > IDLE_NANOS / 4 || this.columns.stream()
				.map(Column::processes)
				.anyMatch((processes) -> processes.isCompiling() || processes.isRedisSaving());
		}
		while (busy && System.nanoTime() - deadline < 0);
	}

	private long cpuNanos() {
		return this.columns.stream().mapToLong((column) -> column.processes().cpuNanos()).sum();
	}

	/** The first round is the warm-up. */
	private void invalidation(Column column) throws Exception {
		invalidate(column.instances());
		awaitIdle(System.nanoTime() + INVALIDATION.toNanos());
		long[] delays = invalidate(column.instances());
		column.write("invalidation", "median_nanos", delays[0]);
		column.write("invalidation", "p99_nanos", delays[1]);
	}

	private static long[] invalidate(List<Instance> instances) throws Exception {
		Future<long[]> evictions = instances.get(0).send("evict", INVALIDATION);
		long[] delays = Instance.await(instances.get(1).send("observe", INVALIDATION));
		Instance.await(evictions);
		return delays;
	}

	/** One survivor writes and evicts, and the other reads through its cache. */
	private static void kill(Column column) throws Exception {
		List<Instance> survivors = new ArrayList<>();
		Process leader = null;
		for (Instance instance : column.instances()) {
			if (leader == null && instance.ask("leads")[0] == 1) {
				leader = instance.process();
			}
			else {
				survivors.add(instance);
			}
		}
		Future<long[]> writer = survivors.get(0).send("write-and-evict", KILL);
		Future<long[]> reader = survivors.get(1).send("observe", KILL);
		Load.pause(BEFORE_KILL.toNanos());
		((leader != null) ? leader : column.processes().redisPrimary()).destroyForcibly();
		long[] writes = Instance.await(writer);
		column.write("kill", "writes", writes[0]);
		column.write("kill", "lost_writes", writes[1]);
		column.write("kill", "stale_reads", writes[2]);
		column.write("kill", "outage_nanos", writes[3]);
		column.write("kill", "evicted_nanos", Instance.await(reader)[2]);
	}

}
