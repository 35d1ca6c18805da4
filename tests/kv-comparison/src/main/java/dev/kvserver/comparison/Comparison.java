package dev.kvserver.comparison;

import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/**
 * Measures one {@link SetUp} after the other, and prints the tables that
 * docs/comparison.md explains. The optional arguments are a factor for the durations, and
 * a regular expression for the names of the set-ups.
 */
public final class Comparison {

	private final SetUp setUp;

	private final Processes processes;

	private final List<Instance> instances;

	private final double scale;

	private final Table table;

	private Comparison(SetUp setUp, Processes processes, double scale, Table table) throws Exception {
		this.setUp = setUp;
		this.processes = processes;
		this.instances = setUp.start(processes);
		this.scale = scale;
		this.table = table;
	}

	public static void main(String[] args) {
		double scale = (args.length > 0) ? Double.parseDouble(args[0]) : 1;
		Table one = new Table();
		Table three = new Table();
		boolean failed = false;
		for (SetUp setUp : SetUp.values()) {
			String name = setUp.name().toLowerCase(Locale.ROOT);
			if (args.length > 1 && !name.matches(args[1])) {
				continue;
			}
			Path directory = Path.of("target", "runs", name);
			long begin = System.nanoTime();
			try (Processes processes = new Processes(directory)) {
				new Comparison(setUp, processes, scale, setUp.isCluster() ? three : one).measure();
				System.err.println(name + ": " + TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - begin) + " s");
			}
			catch (Exception ex) {
				failed = true;
				System.err.println(name + " has failed, see " + directory.toAbsolutePath() + ": " + ex);
			}
		}
		new PrintStream(System.out, true, StandardCharsets.UTF_8).println(one + "\n" + three);
		System.exit(failed ? 1 : 0);
	}

	private void measure() throws Exception {
		run("prepare", 0);
		if (this.setUp.isCluster()) {
			row("Contended update", "update", 5, 2);
			row("Hot counter", "count", 1, 2);
			invalidation();
			kill();
			return;
		}
		row("Caffeine hit", "caffeine", 1, 0.5);
		row("Near cache hit", "near", 1.5, 0.5);
		row("Hit in the default cache", "plain", 1, 1);
		sessions();
		row("Session request that reads", "read", 1.5, 1.5);
		row("Session request that changes", "change", 1, 1.5);
		row("Contended update", "update", 1, 1.5);
		row("Hot counter", "count", 0.5, 1);
	}

	/** Returns the number of operations. */
	private long row(String title, String workload, double warmUpSeconds, double seconds) throws Exception {
		if (warmUpSeconds > 0) {
			run(workload, warmUpSeconds);
		}
		long cpuNanos = this.processes.cpuNanos();
		List<long[]> results = run(workload, seconds);
		cpuNanos = this.processes.cpuNanos() - cpuNanos;
		long operations = results.stream().mapToLong((result) -> result[0]).sum();
		double rate = results.stream().mapToDouble((result) -> result[0] * 1e9 / result[1]).sum();
		long p99Nanos = results.stream().mapToLong((result) -> result[2]).max().orElseThrow();
		long failures = results.stream().mapToLong((result) -> result[3]).sum();
		put(title,
				Table.count(Math.round(rate)) + "/s<br>p99 " + Table.time(p99Nanos) + "<br>CPU "
						+ Table.time(cpuNanos / Math.max(1, operations))
						+ ((failures > 0) ? "<br>" + failures + " failed" : ""));
		return operations;
	}

	/** The warm-up leaves no session, so it can be equally long for all products. */
	private void sessions() throws Exception {
		run("visit", 7);
		long before = memoryBytes();
		long created = row("New session", "create", 0, 16);
		put("Sessions", Table.count(created));
		put("Memory per session", Table.count((memoryBytes() - before) / Math.max(1, created)) + " B");
	}

	private long memoryBytes() throws Exception {
		long heap = 0;
		for (Instance jvm : this.processes.jvms()) {
			heap += ask(jvm, "heap")[0];
		}
		return heap + this.processes.residentBytes();
	}

	/** The first round is the warm-up. */
	private void invalidation() throws Exception {
		for (double seconds : List.of(1.0, 3.0)) {
			Future<long[]> evictions = this.instances.get(0).send("evict", time(seconds));
			long[] delays = await(this.instances.get(1).send("observe", time(seconds)));
			await(evictions);
			put("Delay of invalidation", Table.time(delays[0]) + "<br>p99 " + Table.time(delays[1]));
		}
	}

	/** One survivor writes and evicts, and the other reads through its cache. */
	private void kill() throws Exception {
		List<Instance> survivors = new ArrayList<>();
		Process leader = null;
		for (Instance instance : this.instances) {
			if (leader == null && ask(instance, "leads")[0] == 1) {
				leader = instance.process();
			}
			else {
				survivors.add(instance);
			}
		}
		Duration before = time(2);
		// A failover takes its time, whatever the scale.
		Duration all = before.plusSeconds(8);
		Future<long[]> writer = survivors.get(0).send("write-and-evict", all);
		Future<long[]> reader = survivors.get(1).send("observe", all);
		Load.pause(before.toNanos());
		((leader != null) ? leader : this.processes.redisPrimary()).destroyForcibly();
		long[] writes = await(writer);
		put("Kill: lost writes", Table.count(writes[1]) + " of " + Table.count(writes[0]));
		put("Kill: stale reads", Table.count(writes[2]));
		put("Kill: time without writes", Table.time(writes[3]));
		put("Kill: use of an evicted entry", Table.time(await(reader)[2]));
	}

	/** Runs a command on all instances at once. */
	private List<long[]> run(String command, double seconds) throws Exception {
		List<Future<long[]>> responses = new ArrayList<>();
		for (Instance instance : this.instances) {
			responses.add(instance.send(command, time(seconds)));
		}
		List<long[]> results = new ArrayList<>();
		for (Future<long[]> response : responses) {
			results.add(await(response));
		}
		return results;
	}

	static long[] ask(Instance instance, String command) throws Exception {
		return await(instance.send(command, Duration.ZERO));
	}

	private static long[] await(Future<long[]> response) throws Exception {
		return response.get(5, TimeUnit.MINUTES);
	}

	private Duration time(double seconds) {
		return Duration.ofMillis(Math.round(seconds * this.scale * 1_000));
	}

	private void put(String row, String cell) {
		this.table.put(row, this.setUp.title(), cell);
	}

}
