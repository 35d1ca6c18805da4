package dev.kvserver.statefulset;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestInstance.Lifecycle;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Applications with one template run as the pods of a simulated StatefulSet, under a load
 * whose history is checked.
 * <p>
 * {@code -Dkv.pods.rounds} and {@code -Dkv.pods.clusters} set the length of the random
 * test, and {@code -Dkv.pods.events=GROW,LATE_SIZE} chooses its first rounds.
 * {@code -Dkv.pods.megabytes} sets the data of a member that replaces itself, and
 * {@code -Dkv.pods.updates} the number of rolling updates. With
 * {@code -Dkv.pods.dns-defaults=true}, the JVMs cache DNS lookups for the default time.
 * The logs of the pods are in {@code target/simulation-SEED}.
 */
@TestInstance(Lifecycle.PER_CLASS)
@Execution(ExecutionMode.CONCURRENT)
@Timeout(value = 1, unit = TimeUnit.DAYS) // each wait has its own limit
class StatefulSetTests {

	private static final Logger logger = LoggerFactory.getLogger(StatefulSetTests.class);

	private static final long SEED = Long.getLong("kv.seed", System.nanoTime());

	private static final int ROUNDS = Integer.getInteger("kv.pods.rounds", Scenarios.TABLE.size());

	private static final int CLUSTERS = Integer.getInteger("kv.pods.clusters", 1);

	private static final String FIRST_EVENTS = System.getProperty("kv.pods.events",
			Scenarios.TABLE.stream().map(Event::name).collect(Collectors.joining(",")));

	/** The shorter tests take turns beside the rounds. */
	private static final String SECOND_CORE = "second core";

	private final Simulation simulation;

	StatefulSetTests() throws IOException {
		this.simulation = new Simulation(Path.of("target", "simulation-" + SEED).toAbsolutePath());
		this.simulation.archiveClasses();
	}

	/** The clusters run side by side, with consecutive seeds. */
	@Test
	void theClusterRunsItself() {
		List<CompletableFuture<?>> clusters = new ArrayList<>();
		for (int cluster = 0; cluster < CLUSTERS; cluster++) {
			long seed = SEED + cluster;
			String first = (cluster == 0) ? FIRST_EVENTS : "";
			int rounds = ROUNDS / CLUSTERS + ((cluster < ROUNDS % CLUSTERS) ? 1 : 0);
			logger.info("Repeat this cluster with -Dkv.seed={} -Dkv.pods.rounds={} -Dkv.pods.events={}", seed, rounds,
					first);
			String events = Stream.concat(Stream.of(first.split(",", -1)), Stream.generate(() -> ""))
				.limit(rounds)
				.collect(Collectors.joining(","));
			clusters.add(CompletableFuture.runAsync(
					() -> this.simulation.run("seed-" + seed, List.of("rounds", Long.toString(seed), events)),
					(task) -> new Thread(task).start()));
		}
		CompletableFuture.allOf(clusters.toArray(CompletableFuture<?>[]::new)).join();
	}

	/** A run with a chosen size is made by hand, and has the default timeouts. */
	@Test
	@ResourceLock(SECOND_CORE)
	void aMemberReplacesItselfWithoutAFailedRequest() {
		String megabytes = System.getProperty("kv.pods.megabytes");
		this.simulation.run("replacement",
				List.of("replace", (megabytes != null) ? megabytes : "32", Boolean.toString(megabytes == null)));
	}

	/** A run with a chosen number of updates has the default timeouts, too. */
	@Test
	@ResourceLock(SECOND_CORE)
	void rollingUpdatesFailNoRequestAndABackupReplacesAllVolumes() {
		String updates = System.getProperty("kv.pods.updates");
		this.simulation.run("rollouts",
				List.of("rollouts", (updates != null) ? updates : "1", Boolean.toString(updates == null)));
	}

}
