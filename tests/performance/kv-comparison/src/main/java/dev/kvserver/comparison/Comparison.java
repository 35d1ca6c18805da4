package dev.kvserver.comparison;

import java.io.IOException;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.Future;

import dev.kvserver.testing.ChildProcess;

/**
 * The driver, which the script {@code run} starts. All set-ups are up at the same time,
 * and take turns in each row. It prints a line for each metric of a cell.
 */
public final class Comparison {

	private static final long IDLE_NANOS = Duration.ofMillis(125).toNanos();

	private static final Duration BEFORE_KILL = Duration.ofSeconds(2);

	private static final Duration KILL = BEFORE_KILL.plusSeconds(8);

	private final Duration runTime;

	private final Map<SetUp, Column> columns = new EnumMap<>(SetUp.class);

	private final NavigableMap<Work, List<Cell>> rows = new TreeMap<>(Work.ORDER);

	private final List<Column> delayed = new ArrayList<>();

	private final List<Column> killed = new ArrayList<>();

	private final List<Column> killedHolders = new ArrayList<>();

	private Comparison(Duration runTime) {
		this.runTime = runTime;
	}

	/**
	 * Measures some cells.
	 * @param args the milliseconds of a run, the seconds that all rows should take at
	 * most, and cells such as {@code KV/CHANGE}, {@code THREE_KV/KILL}, or
	 * {@code KV/PUT/8} for eight callers in each instance
	 */
	public static void main(String[] args) throws IOException {
		Comparison comparison = new Comparison(Duration.ofMillis(Long.parseLong(args[0])));
		long end = System.nanoTime() + Duration.ofSeconds(Long.parseLong(args[1])).toNanos();
		try {
			for (String cell : List.of(args).subList(2, args.length)) {
				String[] names = cell.split("/", 2);
				comparison.add(SetUp.valueOf(names[0]), names[1]);
			}
			comparison.measure(end);
		}
		finally {
			for (Column column : comparison.columns.values()) {
				column.processes().close();
			}
		}
		System.exit(comparison.columns.values().stream().anyMatch(Column::hasFailed) ? 1 : 0);
	}

	private void add(SetUp setUp, String rowName) throws IOException {
		Column column = this.columns.get(setUp);
		if (column == null) {
			column = new Column(setUp);
			this.columns.put(setUp, column);
			column.start();
		}
		if (rowName.equals("KILL")) {
			this.killed.add(column);
		}
		else if (rowName.equals("KILL_HOLDER")) {
			this.killedHolders.add(column);
		}
		else if (rowName.equals("ROUND_TRIP")) {
			this.delayed.add(column);
		}
		else {
			Work work = Work.parse(rowName);
			this.rows.computeIfAbsent(work, (_) -> new ArrayList<>()).add(new Cell(column, work, this.runTime));
		}
	}

	private void measure(long end) throws IOException {
		for (Column column : this.columns.values()) {
			column.attempt("the start", () -> column.run("start", Duration.ZERO));
		}
		for (Map.Entry<Work, List<Cell>> row : this.rows.entrySet()) {
			List<Cell> cells = row.getValue();
			for (Cell cell : cells) {
				cell.begin();
			}
			long deadline = deadline(row.getKey(), end);
			warmUp(cells, deadline);
			takeTurns(cells, deadline);
			for (Cell cell : cells) {
				cell.finish();
			}
		}
		for (Column column : this.delayed) {
			column.attempt("ROUND_TRIP", () -> roundTrip(column));
		}
		for (Column column : this.killed) {
			column.attempt("KILL", () -> kill(column));
			column.processes().close();
		}
		for (Column column : this.killedHolders) {
			column.attempt("KILL_HOLDER", () -> killHolder(column));
			column.processes().close();
		}
	}

	/**
	 * Divides the remaining time, and leaves enough of a share for the runs that count.
	 */
	private long deadline(Work work, long end) {
		long runsNanos = (this.runTime.toNanos() + IDLE_NANOS) * Cell.RUNS * this.columns.size();
		int shares = this.rows.tailMap(work).keySet().stream().mapToInt(this::shares).sum();
		long now = System.nanoTime();
		long spare = end - now - this.rows.tailMap(work).size() * runsNanos;
		return now + spare * shares(work) / shares;
	}

	/**
	 * The first row also warms up the code that all rows share, and a row needs less time
	 * when it is repeated with fewer callers.
	 */
	private int shares(Work work) {
		Work previous = this.rows.lowerKey(work);
		if (previous == null) {
			return 8;
		}
		return (previous.row() == work.row()) ? 1 : 3;
	}

	/** Each round ends with a pause, in which the compilers of all JVMs catch up. */
	private void warmUp(List<Cell> cells, long deadline) throws IOException {
		List<Cell> cold = cells.stream().filter(Cell::isCold).toList();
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
			busy = cpuNanos() - before > IDLE_NANOS / 4 || this.columns.values()
				.stream()
				.map(Column::processes)
				.anyMatch((processes) -> processes.isCompiling() || processes.isRedisSaving());
		}
		while (busy && System.nanoTime() - deadline < 0);
	}

	private long cpuNanos() {
		return this.columns.values().stream().mapToLong((column) -> column.processes().cpuNanos()).sum();
	}

	private static void roundTrip(Column column) throws SQLException {
		DelayedDatabase database = column.processes().delayedDatabase();
		column.write("ROUND_TRIP", "delayed_nanos", database.delayedNanos());
		column.write("ROUND_TRIP", "direct_nanos", database.directNanos());
	}

	/** One survivor writes and evicts, and the other reads through its cache. */
	private static void kill(Column column) throws Exception {
		List<Instance> survivors = new ArrayList<>();
		ChildProcess leader = null;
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
		((leader != null) ? leader : column.processes().redisPrimary()).handle().destroyForcibly();
		long[] writes = Instance.await(writer);
		column.write("KILL", "writes", writes[0]);
		column.write("KILL", "lost_writes", writes[1]);
		column.write("KILL", "stale_reads", writes[2]);
		column.write("KILL", "outage_nanos", writes[3]);
		column.write("KILL", "evicted_nanos", Instance.await(reader)[0]);
	}

	/** The holder is not the leader, whose failure {@link #kill} measures. */
	private static void killHolder(Column column) throws Exception {
		List<Instance> instances = column.instances();
		int holder = (instances.get(0).ask("leads")[0] == 1) ? 1 : 0;
		instances.get(holder).ask("hold");
		Future<long[]> successor = instances.get(holder + 1).send("hold", Duration.ZERO);
		long begin = System.nanoTime();
		instances.get(holder).process().handle().destroyForcibly();
		Instance.await(successor);
		column.write("KILL_HOLDER", "wait_nanos", System.nanoTime() - begin);
	}

}
