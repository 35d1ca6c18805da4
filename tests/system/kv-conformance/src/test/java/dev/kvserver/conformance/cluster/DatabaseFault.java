package dev.kvserver.conformance.cluster;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;

import dev.kvserver.conformance.history.Dice;
import dev.kvserver.testing.Waiting;

import static dev.kvserver.testing.Waiting.await;

/** Faults of instances that share a database, and of that database. */
public enum DatabaseFault {

	/** An instance is killed, and another one starts later. */
	KILL_OF_ONE {

		@Override
		public void run(DatabaseCluster cluster, Dice dice, Consumer<List<Integer>> meanwhile) {
			int killed = cluster.mostlyLeader(dice);
			cluster.member(killed).kill();
			meanwhile.accept(cluster.others(killed));
			cluster.start(List.of(killed));
		}

	},

	/** All instances are killed, and others start at the same time. */
	KILL_OF_ALL {

		@Override
		public void run(DatabaseCluster cluster, Dice dice, Consumer<List<Integer>> meanwhile) {
			cluster.all().forEach((instance) -> cluster.member(instance).kill());
			cluster.start(cluster.all());
			meanwhile.accept(cluster.all());
		}

	},

	/** A process is suspended when it has sent a part of an append. */
	PAUSE_IN_APPEND {

		@Override
		public void run(DatabaseCluster cluster, Dice dice, Consumer<List<Integer>> meanwhile) {
			pauseInAppend(cluster, dice, (paused) -> meanwhile.accept(cluster.others(paused)));
		}

	},

	/**
	 * Connections are closed after appends have been committed, in place of the answer.
	 */
	CUT_AFTER_COMMIT {

		@Override
		public void run(DatabaseCluster cluster, Dice dice, Consumer<List<Integer>> meanwhile) {
			List<CompletableFuture<Void>> cuts = cluster.all()
				.stream()
				.map((instance) -> ServerGroup.inBackground(() -> {
					for (int i = 0; i < CUTS; i++) {
						await("a cut").until(cluster.proxy(instance).cutAfter(cluster.signature(instance))::isDone);
					}
				}))
				.toList();
			meanwhile.accept(cluster.all());
			cuts.forEach(CompletableFuture::join);
		}

	},

	/** The database ends without saving anything, and recovers from its log. */
	CRASH_OF_DATABASE {

		@Override
		public void run(DatabaseCluster cluster, Dice dice, Consumer<List<Integer>> meanwhile) {
			cluster.postgres().crash();
			Waiting.pause(Duration.ofMillis(dice.below(OUTAGE_MILLIS_MAX)));
			cluster.postgres().start();
			cluster.awaitReads();
			meanwhile.accept(cluster.all());
		}

	},

	/**
	 * The network holds back the end of an append until its instance has given it up and
	 * was removed by the others. Then the database receives it after all.
	 */
	LATE_APPEND {

		@Override
		public void run(DatabaseCluster cluster, Dice dice, Consumer<List<Integer>> meanwhile) {
			int frozen = freezeInAppend(cluster, dice);
			meanwhile.accept(cluster.others(frozen));
			cluster.awaitRemoval(frozen);
			cluster.proxy(frozen).thaw();
		}

	},

	/** A pause in an append lasts until a snapshot has replaced the log. */
	PAUSE_BEYOND_THE_LOG {

		@Override
		public void run(DatabaseCluster cluster, Dice dice, Consumer<List<Integer>> meanwhile) {
			pauseInAppend(cluster, dice, (paused) -> {
				meanwhile.accept(cluster.others(paused));
				cluster.replaceLog(cluster.others(paused).get(0));
			});
		}

	};

	/**
	 * How many clusters suffer each fault; 0 for one that only suffers the short ones.
	 */
	private static final int CLUSTERS = Integer.getInteger("kv.faults.clusters", 0);

	private static final List<DatabaseFault> LONG = List.of(LATE_APPEND, PAUSE_BEYOND_THE_LOG);

	/** The message that ends a statement. With all before, the database commits. */
	private static final int SYNC_BYTES = 5;

	/** About the size of an append, with the query that follows it. */
	private static final int APPEND_BYTES = 800;

	private static final int CUTS = 3;

	/** Longer than the leases of the clients. */
	private static final int OUTAGE_MILLIS_MAX = 4_000;

	/**
	 * Runs the fault from the beginning to the end. Blocks.
	 * @param cluster the instances, which serve
	 * @param dice the random choices
	 * @param meanwhile receives the instances that must serve while the fault lasts, or
	 * after it if none can; it blocks
	 */
	public abstract void run(DatabaseCluster cluster, Dice dice, Consumer<List<Integer>> meanwhile);

	/** Returns for each cluster how many of its three instances use PgBouncer. */
	public static IntStream pooledInstances() {
		return (CLUSTERS == 0) ? IntStream.of(2) : IntStream.range(0, CLUSTERS).map((cluster) -> 3 * (cluster % 2));
	}

	/** Returns the faults for a cluster, in a random order. */
	public static List<DatabaseFault> shuffled(Dice dice) {
		List<DatabaseFault> faults = new ArrayList<>(List.of(values()));
		faults.removeIf((fault) -> CLUSTERS == 0 && LONG.contains(fault));
		for (int i = 1; i < faults.size(); i++) {
			Collections.swap(faults, i, dice.below(i + 1));
		}
		return faults;
	}

	private static int freezeInAppend(DatabaseCluster cluster, Dice dice) {
		int instance = cluster.mostlyLeader(dice);
		int held = dice.chance(50) ? SYNC_BYTES : 1 + dice.below(APPEND_BYTES);
		await("an append").until(cluster.proxy(instance).freezeWithin(cluster.signature(instance), held)::isDone);
		return instance;
	}

	private static void pauseInAppend(DatabaseCluster cluster, Dice dice, IntConsumer meanwhile) {
		int paused = freezeInAppend(cluster, dice);
		cluster.member(paused).suspend();
		meanwhile.accept(paused);
		cluster.member(paused).resume();
		cluster.proxy(paused).thaw();
	}

}
