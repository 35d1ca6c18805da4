package dev.kvserver.conformance.cluster;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;

import dev.kvserver.conformance.grpc.Call;
import dev.kvserver.conformance.history.Dice;
import dev.kvserver.conformance.process.CommandProcess;
import dev.kvserver.proto.databasepb.Batch;
import dev.kvserver.proto.etcdserverpb.ClusterGrpc;
import dev.kvserver.proto.etcdserverpb.Member;
import dev.kvserver.proto.etcdserverpb.MemberListRequest;
import dev.kvserver.proto.etcdserverpb.MemberListResponse;
import dev.kvserver.testing.DatabaseServer;
import dev.kvserver.testing.Waiting;
import io.grpc.StatusRuntimeException;

import static dev.kvserver.testing.Waiting.await;

/** Faults of instances that share a database, and of that database. */
public enum DatabaseFault {

	/** An instance is killed, and another one starts later. */
	KILL_OF_ONE {

		@Override
		public void run(ProcessCluster<CommandProcess> cluster, ProxiedPostgres database, Dice dice,
				Consumer<List<Integer>> meanwhile) {
			int killed = cluster.mostlyLeader(dice);
			cluster.member(killed).kill();
			meanwhile.accept(cluster.others(killed));
			cluster.launch(List.of(killed));
		}

	},

	/** All instances are killed, and others start at the same time. */
	KILL_OF_ALL {

		@Override
		public void run(ProcessCluster<CommandProcess> cluster, ProxiedPostgres database, Dice dice,
				Consumer<List<Integer>> meanwhile) {
			cluster.all().forEach((instance) -> cluster.member(instance).kill());
			cluster.launch(cluster.all());
			meanwhile.accept(cluster.all());
		}

	},

	/** A process is suspended when it has sent a part of an append. */
	PAUSE_IN_APPEND {

		@Override
		public void run(ProcessCluster<CommandProcess> cluster, ProxiedPostgres database, Dice dice,
				Consumer<List<Integer>> meanwhile) {
			pauseInAppend(cluster, database, dice, (paused) -> meanwhile.accept(cluster.others(paused)));
		}

	},

	/**
	 * Connections are closed after appends have been committed, in place of the answer.
	 */
	CUT_AFTER_COMMIT {

		@Override
		public void run(ProcessCluster<CommandProcess> cluster, ProxiedPostgres database, Dice dice,
				Consumer<List<Integer>> meanwhile) {
			List<CompletableFuture<Void>> cuts = cluster.all()
				.stream()
				.map((instance) -> ProcessCluster.inBackground(() -> {
					for (int i = 0; i < CUTS; i++) {
						await("a cut").until(database.proxy(instance)
							.cutAfter(DatabaseServer.statementWith(signature(cluster, instance)))::isDone);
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
		public void run(ProcessCluster<CommandProcess> cluster, ProxiedPostgres database, Dice dice,
				Consumer<List<Integer>> meanwhile) {
			database.postgres().crash();
			Waiting.pause(Duration.ofMillis(dice.below(MAX_OUTAGE_MILLIS)));
			database.postgres().start();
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
		public void run(ProcessCluster<CommandProcess> cluster, ProxiedPostgres database, Dice dice,
				Consumer<List<Integer>> meanwhile) {
			int frozen = freezeInAppend(cluster, database, dice);
			meanwhile.accept(cluster.others(frozen));
			awaitRemoval(cluster, frozen);
			database.proxy(frozen).release();
		}

	},

	/** A pause in an append lasts until a snapshot has replaced the log. */
	PAUSE_BEYOND_THE_LOG {

		@Override
		public void run(ProcessCluster<CommandProcess> cluster, ProxiedPostgres database, Dice dice,
				Consumer<List<Integer>> meanwhile) {
			pauseInAppend(cluster, database, dice, (paused) -> {
				meanwhile.accept(cluster.others(paused));
				database.replaceLog(cluster, cluster.others(paused).get(0));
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
	private static final int MAX_OUTAGE_MILLIS = 4_000;

	/**
	 * Runs the fault from the beginning to the end. Blocks.
	 * @param cluster the instances, which serve
	 * @param database their database
	 * @param dice the random choices
	 * @param meanwhile receives the instances that must serve while the fault lasts, or
	 * after it if none can; it blocks
	 */
	public abstract void run(ProcessCluster<CommandProcess> cluster, ProxiedPostgres database, Dice dice,
			Consumer<List<Integer>> meanwhile);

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

	private static int freezeInAppend(ProcessCluster<CommandProcess> cluster, ProxiedPostgres database, Dice dice) {
		int instance = cluster.mostlyLeader(dice);
		int held = dice.chance(50) ? SYNC_BYTES : 1 + dice.below(APPEND_BYTES);
		await("an append").until(database.proxy(instance)
			.holdWithin(DatabaseServer.statementWith(signature(cluster, instance)), held)::isDone);
		return instance;
	}

	private static void pauseInAppend(ProcessCluster<CommandProcess> cluster, ProxiedPostgres database, Dice dice,
			IntConsumer meanwhile) {
		int paused = freezeInAppend(cluster, database, dice);
		cluster.member(paused).suspend();
		meanwhile.accept(paused);
		cluster.member(paused).resume();
		database.proxy(paused).release();
	}

	/** Blocks until the other instances have removed one from their list. */
	private static void awaitRemoval(ProcessCluster<?> cluster, int silent) {
		Call list = Call.of(ClusterGrpc.getMemberListMethod(),
				MemberListRequest.newBuilder().setLinearizable(true).build());
		await("the removal of instance " + silent).until(() -> cluster.connection(cluster.others(silent).get(0))
			.run(list)
			.messages()
			.stream()
			.flatMap((response) -> ((MemberListResponse) response).getMembersList().stream())
			.map(Member::getName)
			.toList(), (names) -> !names.isEmpty() && !names.contains(cluster.member(silent).host()));
	}

	/**
	 * Returns a text that each append of an instance has, and no other statement: its
	 * member id, as it is in a row. The SQL of a prepared statement is only sent once.
	 */
	private static String signature(ProcessCluster<?> cluster, int instance) {
		long id = await("the id of instance " + instance).ignoreException(StatusRuntimeException.class)
			.until(() -> cluster.id(instance), (any) -> true);
		return Batch.newBuilder().setWriter(id).build().toByteString().toString(StandardCharsets.ISO_8859_1);
	}

}
