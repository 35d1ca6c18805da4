package dev.kvserver.server;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import dev.kvserver.proto.etcdserverpb.CompactionRequest;
import dev.kvserver.proto.etcdserverpb.DeleteRangeRequest;
import dev.kvserver.proto.etcdserverpb.InternalRaftRequest;
import dev.kvserver.proto.etcdserverpb.LeaseGrantRequest;
import dev.kvserver.proto.etcdserverpb.LeaseGrantResponse;
import dev.kvserver.proto.etcdserverpb.LeaseRevokeRequest;
import dev.kvserver.proto.etcdserverpb.PutRequest;
import dev.kvserver.proto.etcdserverpb.PutResponse;
import dev.kvserver.proto.etcdserverpb.RequestOp;
import dev.kvserver.proto.etcdserverpb.TxnRequest;
import dev.kvserver.server.internal.replication.log.Completion;
import dev.kvserver.server.internal.service.watch.WatchOptions;
import dev.kvserver.server.internal.store.storage.SimulatedCrash;
import dev.kvserver.server.internal.store.storage.SimulatedDisk;
import dev.kvserver.server.internal.store.storage.SimulatedStorage;
import dev.kvserver.server.internal.support.loop.ManualClock;
import org.jspecify.annotations.Nullable;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * Simulates a server with writers, watchers, leases and crashes on one thread. A seed
 * determines the order of all steps.
 */
final class ServerSimulation {

	static final ByteString ZERO = ByteString.copyFrom(new byte[1]);

	private static final int STEPS = 250;

	private static final int MAX_CALLS_BETWEEN_CRASHES = 60;

	private static final long TTL_SECONDS = 5;

	/** Small limits, so that all of them are reached. */
	private static final WatchOptions OPTIONS = new WatchOptions(4, 2_000, 8, 4_000, 5, 6_000, 3_000, 600, 1 << 20,
			Duration.ofMinutes(10).toNanos(), 1 << 20, 1 << 20);

	private final SplittableRandom random;

	private final ManualClock clock = new ManualClock(1);

	private final List<SimulatedWatcher> watchers = new ArrayList<>();

	/** Receives all events, and is never affected by a compaction. */
	private final SimulatedWatcher reference = new SimulatedWatcher(ZERO, ZERO, false, 1, Long.MAX_VALUE);

	/** The key of each put that was acknowledged, by revision. */
	private final Map<Long, ByteString> acknowledged = new TreeMap<>();

	private final Map<Long, ExpectedLease> leases = new HashMap<>();

	/** Whether the remaining time of leases survives crashes. */
	private final boolean checkpoints;

	private SimulatedDisk disk = new SimulatedDisk();

	private SimulatedStorage storage = new SimulatedStorage();

	private @Nullable SimulatedServer server;

	private boolean started;

	private int crashes;

	ServerSimulation(long seed) {
		this.random = new SplittableRandom(seed);
		this.checkpoints = seed % 2 == 1;
		this.watchers.add(this.reference);
	}

	/** Runs the simulation and returns the number of crashes. */
	int run() {
		start();
		for (int i = 0; i < STEPS; i++) {
			try {
				step();
			}
			catch (SimulatedCrash ex) {
				restart();
			}
			checkLeases();
		}
		finish();
		new WatchHistoryCheck(this.reference.stretchesUpTo(server().view().revision())).check(this.watchers,
				this.acknowledged, server());
		return this.crashes;
	}

	private SimulatedServer server() {
		return requireNonNull(this.server);
	}

	private void restart() {
		this.crashes++;
		this.disk = (this.random.nextInt(4) == 0) ? this.disk.afterKill() : this.disk.afterPowerLoss(this.random);
		this.storage = this.storage.crash(this.random.nextInt(this.storage.unflushedCount() + 1));
		start();
	}

	private void start() {
		this.disk.crashAt(this.disk.calls() + 1 + this.random.nextInt(MAX_CALLS_BETWEEN_CRASHES));
		try {
			this.server = new SimulatedServer(this.disk, this.storage, !this.started, false, this.clock, OPTIONS,
					this.checkpoints);
		}
		catch (SimulatedCrash ex) {
			restart();
			return;
		}
		this.started = true;
		long revision = server().view().revision();
		for (long written : this.acknowledged.keySet()) {
			require(written <= revision, "an acknowledged write is lost");
		}
		this.leases.forEach(this::restarted);
		for (SimulatedWatcher watcher : this.watchers) {
			require(watcher.next() <= revision + 1, "a watcher has received an event that is lost");
			watcher.connect(server());
		}
	}

	/**
	 * A lease has its full time again, unless it was about to end. With checkpoints it
	 * can have less, but not less than was granted.
	 */
	private void restarted(long id, ExpectedLease lease) {
		long nowNanos = this.clock.nanoTime();
		if (server().lessor().find(id) != null) {
			if (!this.checkpoints) {
				lease.renewed(nowNanos);
			}
		}
		else if (lease.granted) {
			require(lease.revoking || lease.gone || nowNanos >= lease.deadlineNanos, "an acknowledged lease is lost");
			lease.gone = true;
		}
	}

	private void step() {
		switch (this.random.nextInt(20)) {
			case 0, 1, 2, 3 -> put(0);
			case 4 -> put(anyLease());
			case 5 -> server().propose(delete(anyKey()), new Ignored());
			case 6 -> server().propose(txn(), new Ignored());
			case 7 -> compact();
			case 8 -> grant();
			case 9 -> revokeOrRenew();
			case 10, 11 -> server().logTurn();
			case 12 -> server().backgroundTurn();
			case 13, 14 -> server().applyTurn();
			case 15, 16 -> server().watchTurn();
			case 17 -> {
				server().expiryTurn();
				this.clock.advance(Duration.ofMillis(this.random.nextInt(1_000)));
			}
			case 18 -> {
				server().flush();
				this.watchers.get(this.random.nextInt(this.watchers.size())).takeMore(this.random.nextInt(2_000));
			}
			default -> watch();
		}
	}

	private void put(long lease) {
		ByteString key = anyKey();
		InternalRaftRequest put = InternalRaftRequest.newBuilder().setPut(put(key, lease)).build();
		server().propose(put, new Ignored() {
			@Override
			public void done(Message response) {
				long revision = ((PutResponse) response).getHeader().getRevision();
				assertThat(ServerSimulation.this.acknowledged.put(revision, key)).isNull();
			}
		});
	}

	private PutRequest put(ByteString key, long lease) {
		ByteString value = ByteString.copyFrom(new byte[this.random.nextInt(200)]);
		return PutRequest.newBuilder().setKey(key).setValue(value).setLease(lease).build();
	}

	private static InternalRaftRequest delete(ByteString key) {
		return InternalRaftRequest.newBuilder()
			.setDeleteRange(DeleteRangeRequest.newBuilder().setKey(key).setRangeEnd(ByteString.copyFromUtf8("key5")))
			.build();
	}

	private InternalRaftRequest txn() {
		TxnRequest.Builder txn = TxnRequest.newBuilder();
		txn.addSuccess(RequestOp.newBuilder().setRequestPut(put(ByteString.copyFromUtf8("txn"), 0)));
		txn.addSuccess(RequestOp.newBuilder().setRequestDeleteRange(DeleteRangeRequest.newBuilder().setKey(anyKey())));
		return InternalRaftRequest.newBuilder().setTxn(txn).build();
	}

	private void compact() {
		long revision = this.random.nextLong(this.reference.next() + 1);
		server().propose(InternalRaftRequest.newBuilder()
			.setCompaction(CompactionRequest.newBuilder().setRevision(revision).setPhysical(this.random.nextBoolean()))
			.build(), new Ignored());
	}

	private void grant() {
		long id = 1L + this.leases.size();
		ExpectedLease lease = new ExpectedLease();
		this.leases.put(id, lease);
		InternalRaftRequest grant = InternalRaftRequest.newBuilder()
			.setLeaseGrant(LeaseGrantRequest.newBuilder().setID(id).setTTL(TTL_SECONDS))
			.build();
		server().propose(grant, new Ignored() {
			@Override
			public void done(Message response) {
				assertThat(((LeaseGrantResponse) response).getTTL()).isEqualTo(TTL_SECONDS);
				lease.granted = true;
				lease.renewed(ServerSimulation.this.clock.nanoTime());
			}
		});
	}

	private void revokeOrRenew() {
		long id = anyLease();
		ExpectedLease lease = this.leases.get(id);
		if (lease == null) {
			return;
		}
		if (this.random.nextInt(4) == 0) {
			lease.revoking = true;
			server().propose(
					InternalRaftRequest.newBuilder().setLeaseRevoke(LeaseRevokeRequest.newBuilder().setID(id)).build(),
					new Ignored());
		}
		else {
			renew(id, lease);
		}
	}

	/** A renewal counts from its request, even if the response is delayed. */
	private void renew(long id, ExpectedLease lease) {
		long nowNanos = this.clock.nanoTime();
		long ttl = server().lessor().renew(id, nowNanos, (lateTtl, failure) -> {
			if (lateTtl > 0) {
				lease.renewed(nowNanos);
			}
			else if (failure == null) {
				lease.gone = true;
			}
		});
		if (ttl > 0) {
			lease.renewed(nowNanos);
		}
	}

	private void watch() {
		if (this.watchers.size() < 6) {
			ByteString key = anyKey();
			ByteString end = switch (this.random.nextInt(3)) {
				case 0 -> ByteString.EMPTY;
				case 1 -> ZERO;
				default -> ByteString.copyFromUtf8("key9");
			};
			SimulatedWatcher watcher = new SimulatedWatcher(key, end, this.random.nextBoolean(),
					this.random.nextLong(this.reference.next() + 1), this.random.nextInt(500));
			this.watchers.add(watcher);
			watcher.connect(server());
		}
	}

	private ByteString anyKey() {
		return ByteString.copyFromUtf8("key" + this.random.nextInt(8));
	}

	private long anyLease() {
		return 1L + this.random.nextInt(this.leases.size() + 1);
	}

	/** Checks that no lease ends too early, and that none exists again after its end. */
	private void checkLeases() {
		this.leases.forEach((id, lease) -> {
			boolean there = server().lessor().find(id) != null;
			if (lease.granted && !lease.revoking && this.clock.nanoTime() < lease.deadlineNanos) {
				require(there || lease.gone, "a lease has ended too early");
			}
			if (lease.gone) {
				require(!there, "a lease exists again after its end");
			}
			lease.gone |= lease.granted && !there;
		});
	}

	/** AssertJ is too slow for millions of checks. */
	private static void require(boolean holds, String otherwise) {
		if (!holds) {
			throw new AssertionError(otherwise);
		}
	}

	/** Runs until there is nothing left to do and all leases have expired. */
	private void finish() {
		this.disk.crashAt(Integer.MAX_VALUE);
		for (int i = 0; i < 3 * TTL_SECONDS; i++) {
			settle();
			this.clock.advance(Duration.ofSeconds(1));
		}
		settle();
		assertThat(server().lessor().count()).isZero();
	}

	private void settle() {
		int work = 1;
		while (work > 0) {
			work = server().logTurn() + server().applyTurn() + server().expiryTurn() + server().backgroundTurn();
			if (work == 0) {
				serveWatchers();
			}
		}
		// Some watchers were cancelled by a compaction and have to watch again.
		serveWatchers();
	}

	private void serveWatchers() {
		for (SimulatedWatcher watcher : this.watchers) {
			watcher.takeMore(Long.MAX_VALUE);
		}
		int work = 1;
		while (work > 0) {
			work = server().watchTurn();
		}
	}

	/** The expected state of a lease. */
	private static final class ExpectedLease {

		private boolean granted;

		private boolean revoking;

		private boolean gone;

		private long deadlineNanos;

		void renewed(long nowNanos) {
			this.deadlineNanos = nowNanos + Duration.ofSeconds(TTL_SECONDS).toNanos();
		}

	}

	/** Ignores the outcome. */
	private static class Ignored implements Completion {

		@Override
		public void done(Message response) {
		}

		@Override
		public void failed(Throwable failure) {
		}

	}

}
