package dev.kvserver.server;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

import com.google.protobuf.ByteString;
import dev.kvserver.proto.etcdserverpb.CompactionRequest;
import dev.kvserver.proto.etcdserverpb.Compare;
import dev.kvserver.proto.etcdserverpb.DeleteRangeRequest;
import dev.kvserver.proto.etcdserverpb.InternalRaftRequest;
import dev.kvserver.proto.etcdserverpb.LeaseExpireRequest;
import dev.kvserver.proto.etcdserverpb.LeaseGrantRequest;
import dev.kvserver.proto.etcdserverpb.LeaseRevokeRequest;
import dev.kvserver.proto.etcdserverpb.PutRequest;
import dev.kvserver.proto.etcdserverpb.RequestOp;
import dev.kvserver.proto.etcdserverpb.TxnRequest;
import dev.kvserver.server.internal.store.storage.SimulatedCrash;
import dev.kvserver.server.internal.store.storage.SimulatedDisk;
import dev.kvserver.server.internal.store.storage.SimulatedStorage;
import dev.kvserver.testing.Share;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Simulates a crash of the machine at every disk call of random histories. After the next
 * start, the state must contain all acknowledged proposals and no part of a proposal that
 * was lost, even if the saved index is missing or outdated.
 */
class CrashSimulationTests {

	private static final int PROPOSALS = 60;

	private int points;

	private int checkpointsUsed;

	@Test
	void nothingAcknowledgedIsLostAtAnyDiskCall() {
		nothingAcknowledgedIsLostAtAnyDiskCall(Share.SMALL);
	}

	@Test
	@Tag("more-integration")
	void nothingAcknowledgedIsLostAtAnyDiskCallInFull() {
		nothingAcknowledgedIsLostAtAnyDiskCall(Share.FULL);
	}

	private void nothingAcknowledgedIsLostAtAnyDiskCall(Share share) {
		int histories = Simulations.run(share, 10, (seed) -> this.points += crashEverywhere(seed));
		assertThat(this.points).as("crash points").isGreaterThan(histories * 50);
		assertThat(this.checkpointsUsed).as("checkpoints used").isGreaterThan(histories * 25);
	}

	/**
	 * If the log is synced later, a power failure can lose the end of the log, and the
	 * store can contain more than the log.
	 */
	@Test
	void logThatIsSyncedLaterOnlyLosesItsEnd() {
		logThatIsSyncedLaterOnlyLosesItsEnd(Share.SMALL);
	}

	@Test
	@Tag("more-integration")
	void logThatIsSyncedLaterOnlyLosesItsEndInFull() {
		logThatIsSyncedLaterOnlyLosesItsEnd(Share.FULL);
	}

	private void logThatIsSyncedLaterOnlyLosesItsEnd(Share share) {
		Simulations.run(share, 5, CrashSimulationTests::crashBetweenSyncs);
	}

	private static void crashBetweenSyncs(long seed) {
		History history = new History(seed);
		List<SimulatedServer.Dump> expected = history.statesWithoutCrash();
		SimulatedDisk whole = new SimulatedDisk();
		history.run(new SimulatedServer(whole, new SimulatedStorage(), true, true));
		for (int call = 1; call <= whole.calls(); call++) {
			crashBetweenSyncs(history, call, expected, seed);
		}
	}

	private static void crashBetweenSyncs(History history, int call, List<SimulatedServer.Dump> expected, long seed) {
		SplittableRandom random = new SplittableRandom(seed * 31 + call);
		SimulatedDisk disk = new SimulatedDisk();
		SimulatedStorage storage = new SimulatedStorage();
		disk.crashAt(call);
		SimulatedServer server = null;
		try {
			server = new SimulatedServer(disk, storage, true, true);
			history.run(server);
		}
		catch (SimulatedCrash ex) {
			// Expected.
		}
		boolean killed = random.nextInt(4) == 0;
		SimulatedDisk found = killed ? disk.afterKill() : disk.afterPowerLoss(random);
		SimulatedStorage foundStorage = storage.crash(random.nextInt(storage.unflushedCount() + 1));
		boolean syncedLater = random.nextBoolean();
		SimulatedServer restarted = new SimulatedServer(found, foundStorage, server == null, syncedLater);
		int survived = (int) restarted.appliedIndex();
		String what = "seed " + seed + ", crash in disk call " + call;
		long certain = (server == null) ? 0 : killed ? server.acknowledged() : server.syncedIndex();
		assertThat((long) survived).as(what).isBetween(certain, (long) PROPOSALS);
		restarted.turn();
		assertThat(restarted.dump()).as(what).isEqualTo(expected.get(survived));
		restarted.propose(History.put("after", 0));
		restarted.turn();
		assertThat(restarted.acknowledged()).as(what).isOne();
		SimulatedServer again = new SimulatedServer(found.afterKill(), foundStorage.crash(0), false);
		assertThat(again.appliedIndex()).as(what).isEqualTo(survived + 1);
	}

	private int crashEverywhere(long seed) {
		History history = new History(seed);
		List<SimulatedServer.Dump> expected = history.statesWithoutCrash();
		SimulatedDisk whole = new SimulatedDisk();
		SimulatedServer reference = new SimulatedServer(whole, new SimulatedStorage(), true);
		history.run(reference);
		int calls = whole.calls();
		for (int call = 1; call <= calls; call++) {
			crash(history, call, expected, seed);
		}
		return calls;
	}

	private void crash(History history, int call, List<SimulatedServer.Dump> expected, long seed) {
		SplittableRandom random = new SplittableRandom(seed * 31 + call);
		SimulatedDisk disk = new SimulatedDisk();
		SimulatedStorage storage = new SimulatedStorage();
		disk.crashAt(call);
		SimulatedServer server = null;
		try {
			server = new SimulatedServer(disk, storage, true);
			history.run(server);
		}
		catch (SimulatedCrash ex) {
			// Expected.
		}
		SimulatedDisk found = random.nextInt(4) == 0 ? disk.afterKill() : disk.afterPowerLoss(random);
		changeCheckpoint(found, history, random);
		SimulatedStorage foundStorage = storage.crash(random.nextInt(storage.unflushedCount() + 1));
		SimulatedServer restarted = new SimulatedServer(found, foundStorage, server == null);
		// A checkpoint that cannot be used is deleted.
		this.checkpointsUsed += found.list(SimulatedServer.DATA).contains(SimulatedServer.INDEX) ? 1 : 0;
		int survived = (int) restarted.appliedIndex();
		String what = "seed " + seed + ", crash in disk call " + call;
		assertThat(survived).as(what).isBetween((server != null) ? server.acknowledged() : 0, PROPOSALS);
		restarted.turn();
		assertThat(restarted.dump()).as(what).isEqualTo(expected.get(survived));
		if (server != null) {
			assertThat(server.lastRevisionSeen()).as(what).isLessThanOrEqualTo(history.revisionAfter(survived));
		}
		restarted.propose(History.put("after", 0));
		restarted.turn();
		assertThat(restarted.acknowledged()).as(what).isOne();
	}

	/** Deletes the checkpoint, replaces it by another one, or leaves it. */
	private static void changeCheckpoint(SimulatedDisk found, History history, SplittableRandom random) {
		switch (random.nextInt(6)) {
			case 0 -> found.lose(SimulatedServer.INDEX);
			case 1 -> found.damage(SimulatedServer.INDEX,
					history.checkpoints.get(random.nextInt(history.checkpoints.size())));
			default -> {
				// Left as it is.
			}
		}
	}

	/** A random list of proposals and the batches in which they are made. */
	private static final class History {

		private final List<InternalRaftRequest> proposals = new ArrayList<>();

		private final List<Long> revisions = new ArrayList<>();

		/** An empty file and all checkpoints of the run without a crash. */
		private final List<byte[]> checkpoints = new ArrayList<>(List.of(new byte[0]));

		private final long seed;

		History(long seed) {
			this.seed = seed;
			SplittableRandom random = new SplittableRandom(seed);
			for (int i = 0; i < PROPOSALS; i++) {
				this.proposals.add(any(random, i));
			}
		}

		/** Makes the proposals in random batches, with flushes and syncs in between. */
		void run(SimulatedServer server) {
			SplittableRandom rhythm = new SplittableRandom(~this.seed);
			for (InternalRaftRequest proposal : this.proposals) {
				server.propose(proposal);
				if (rhythm.nextInt(3) == 0) {
					server.turn();
				}
				if (rhythm.nextInt(12) == 0) {
					server.flush();
				}
				if (rhythm.nextInt(8) == 0) {
					server.sync();
				}
			}
			server.turn();
		}

		/** Returns the state after each proposal, beginning with the initial state. */
		List<SimulatedServer.Dump> statesWithoutCrash() {
			SimulatedDisk disk = new SimulatedDisk();
			SimulatedServer server = new SimulatedServer(disk, new SimulatedStorage(), true);
			List<SimulatedServer.Dump> states = new ArrayList<>();
			states.add(server.dump());
			this.revisions.add(1L);
			for (InternalRaftRequest proposal : this.proposals) {
				server.propose(proposal);
				server.turn();
				states.add(server.dump());
				if (disk.list(SimulatedServer.DATA).contains(SimulatedServer.INDEX)) {
					this.checkpoints.add(disk.content(SimulatedServer.INDEX));
				}
				this.revisions.add(server.lastRevisionSeen());
			}
			return states;
		}

		long revisionAfter(int proposals) {
			return this.revisions.get(proposals);
		}

		private static InternalRaftRequest any(SplittableRandom random, int number) {
			String key = "key" + random.nextInt(8);
			return switch (random.nextInt(10)) {
				case 0 -> InternalRaftRequest.newBuilder()
					.setLeaseGrant(LeaseGrantRequest.newBuilder().setID(1 + random.nextInt(3)).setTTL(60))
					.build();
				case 1 -> InternalRaftRequest.newBuilder()
					.setLeaseRevoke(LeaseRevokeRequest.newBuilder().setID(1 + random.nextInt(3)))
					.build();
				case 2 -> InternalRaftRequest.newBuilder()
					.setDeleteRange(DeleteRangeRequest.newBuilder().setKey(utf8(key)).setRangeEnd(utf8("key7")))
					.build();
				case 3 -> InternalRaftRequest.newBuilder()
					.setCompaction(CompactionRequest.newBuilder()
						.setRevision(random.nextInt(number + 2))
						.setPhysical(random.nextBoolean()))
					.build();
				case 4 -> txn(key, number);
				case 5 -> InternalRaftRequest.newBuilder()
					.setLeaseExpire(LeaseExpireRequest.newBuilder().addIDs(1 + random.nextInt(3)).addIDs(2))
					.build();
				case 6 -> large(key, random);
				default -> put(key, random.nextInt(4));
			};
		}

		private static InternalRaftRequest txn(String key, int number) {
			TxnRequest.Builder txn = TxnRequest.newBuilder()
				.addCompare(Compare.newBuilder()
					.setKey(utf8(key))
					.setTarget(Compare.CompareTarget.VERSION)
					.setResult(Compare.CompareResult.GREATER));
			txn.addSuccess(RequestOp.newBuilder().setRequestPut(put("txn" + number, 0).getPut()));
			txn.addSuccess(
					RequestOp.newBuilder().setRequestDeleteRange(DeleteRangeRequest.newBuilder().setKey(utf8(key))));
			txn.addFailure(RequestOp.newBuilder().setRequestPut(put(key, 0).getPut()));
			return InternalRaftRequest.newBuilder().setTxn(txn).build();
		}

		/** Large enough for writes over several sectors and for full segments. */
		private static InternalRaftRequest large(String key, SplittableRandom random) {
			byte[] value = new byte[random.nextInt(1_500)];
			return InternalRaftRequest.newBuilder()
				.setPut(PutRequest.newBuilder().setKey(utf8(key)).setValue(ByteString.copyFrom(value)))
				.build();
		}

		static InternalRaftRequest put(String key, long lease) {
			return InternalRaftRequest.newBuilder()
				.setPut(PutRequest.newBuilder().setKey(utf8(key)).setValue(utf8("v")).setLease(lease))
				.build();
		}

		private static ByteString utf8(String text) {
			return ByteString.copyFromUtf8(text);
		}

	}

}
