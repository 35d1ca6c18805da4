package dev.kvserver.server;

import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import dev.kvserver.api.Clock;
import dev.kvserver.api.EtcdError;
import dev.kvserver.api.EtcdException;
import dev.kvserver.api.internal.format.Build;
import dev.kvserver.proto.etcdserverpb.InternalRaftRequest;
import dev.kvserver.proto.etcdserverpb.RangeRequest;
import dev.kvserver.proto.etcdserverpb.RangeResponse;
import dev.kvserver.proto.etcdserverpb.ResponseHeader;
import dev.kvserver.server.internal.engine.Engine;
import dev.kvserver.server.internal.replication.apply.ApplyLoop;
import dev.kvserver.server.internal.replication.apply.Membership;
import dev.kvserver.server.internal.replication.apply.ReplicatedState;
import dev.kvserver.server.internal.replication.log.Completion;
import dev.kvserver.server.internal.replication.log.LogLimits;
import dev.kvserver.server.internal.replication.log.LogLoop;
import dev.kvserver.server.internal.replication.log.ProposingLeaseCheckpointer;
import dev.kvserver.server.internal.replication.log.ProposingLeaseRevoker;
import dev.kvserver.server.internal.replication.log.SegmentLog;
import dev.kvserver.server.internal.service.watch.WatchAuthorizer;
import dev.kvserver.server.internal.service.watch.WatchLoop;
import dev.kvserver.server.internal.service.watch.WatchOptions;
import dev.kvserver.server.internal.service.watch.WatchSink;
import dev.kvserver.server.internal.service.watch.WatchStream;
import dev.kvserver.server.internal.store.auth.AuthStore;
import dev.kvserver.server.internal.store.auth.TokenProvider;
import dev.kvserver.server.internal.store.lease.LeaseCheckpoints;
import dev.kvserver.server.internal.store.lease.LeaseExpiry;
import dev.kvserver.server.internal.store.lease.Lessor;
import dev.kvserver.server.internal.store.mvcc.AppliedIndex;
import dev.kvserver.server.internal.store.mvcc.MvccStore;
import dev.kvserver.server.internal.store.mvcc.checkpoint.CheckpointFile;
import dev.kvserver.server.internal.store.mvcc.compaction.KvHash;
import dev.kvserver.server.internal.store.mvcc.view.StoreView;
import dev.kvserver.server.internal.store.storage.FormatLevel;
import dev.kvserver.server.internal.store.storage.SimulatedDisk;
import dev.kvserver.server.internal.store.storage.SimulatedStorage;
import dev.kvserver.server.internal.support.loop.ManualClock;
import dev.kvserver.server.internal.support.memory.ResponseMemory;
import dev.kvserver.server.options.AuthOptions;

import static java.util.Objects.requireNonNull;

/**
 * The parts of an {@link Engine} without threads, on a simulated disk and with a manual
 * clock. A test runs the turns of each part.
 */
final class SimulatedServer {

	private static final Path LOG = Path.of("log");

	static final Path DATA = Path.of("/data");

	/** Where the index is saved. */
	static final Path INDEX = DATA.resolve("index");

	/** Small, so that the index is saved often. */
	private static final int CHANGES_PER_CHECKPOINT = 6;

	/** Small, so that histories cross segments. */
	private static final long SEGMENT_BYTES = 4 << 10;

	private static final ByteString ZERO = ByteString.copyFrom(new byte[1]);

	private final SimulatedStorage storage;

	private final SegmentLog log;

	private final Deque<Runnable> background = new ArrayDeque<>();

	private final MvccStore store;

	private final Lessor lessor = new Lessor(2, true);

	private final AuthStore auth = new AuthStore(TokenProvider.of(AuthOptions.DEFAULTS, 1 << 20, () -> 0), false);

	private final ApplyLoop apply;

	private final LogLoop proposer;

	private final LeaseExpiry expiry;

	private final LeaseCheckpoints checkpoints;

	private final WatchLoop watches;

	private int acknowledged;

	private long lastRevisionSeen;

	SimulatedServer(SimulatedDisk disk, SimulatedStorage storage, boolean fresh) {
		this(disk, storage, fresh, false);
	}

	/** With {@code syncedLater}, the log is only synced by {@link #sync()}. */
	SimulatedServer(SimulatedDisk disk, SimulatedStorage storage, boolean fresh, boolean syncedLater) {
		this(disk, storage, fresh, syncedLater, new ManualClock(0), Fixtures.WATCH_OPTIONS, false);
	}

	SimulatedServer(SimulatedDisk disk, SimulatedStorage storage, boolean fresh, boolean syncedLater, Clock clock,
			WatchOptions options, boolean checkpointsWanted) {
		this.storage = storage;
		disk.createDirectories(LOG);
		disk.createDirectories(DATA);
		this.log = SegmentLog.open(disk, LOG, SEGMENT_BYTES, fresh, syncedLater, AppliedIndex.read(storage));
		this.store = MvccStore.open(storage, Fixtures.MVCC_OPTIONS, this.background::add,
				new CheckpointFile(disk, INDEX, CHANGES_PER_CHECKPOINT));
		this.lessor.load(storage);
		this.store.forEachAttached((key, lease) -> this.lessor.attach(lease, key));
		this.lessor.publish();
		this.apply = new ApplyLoop(ReplicatedState.load(storage, new FormatLevel(storage, Build.CURRENT), this.store,
				this.lessor, Membership.load(storage, 2, List.of(), "3.7.0"), this.auth), 1, 2);
		this.log.replay(this.store.view().appliedIndex(), this.apply::apply);
		this.watches = new WatchLoop(this.store::view, ResponseHeader::getDefaultInstance, options, clock,
				clock::nanoTime, 3);
		this.apply.connect((view, batches) -> {
			this.lastRevisionSeen = view.revision();
			this.watches.published(view, batches);
		}, (bytes) -> {
		});
		this.proposer = new LogLoop(this.log, this.apply, LogLimits.DEFAULTS);
		this.expiry = new LeaseExpiry(this.lessor, clock, new ProposingLeaseRevoker(this.proposer), 2, 2);
		this.checkpoints = new LeaseCheckpoints(this.lessor, clock, new ProposingLeaseCheckpointer(this.proposer),
				checkpointsWanted, 1);
	}

	void propose(InternalRaftRequest request) {
		propose(request, new Acknowledgement());
	}

	void propose(InternalRaftRequest request, Completion completion) {
		this.proposer.propose(request, completion);
	}

	/** Processes all proposals and the background work of the store. */
	void turn() {
		boolean more = true;
		while (more) {
			while (this.proposer.doWork() + this.apply.doWork() > 0) {
				// Until everything is done, including compactions.
			}
			more = backgroundTurn() > 0;
		}
	}

	/**
	 * Runs one turn of the log. Committed entries are applied by {@link #applyTurn()}.
	 */
	int logTurn() {
		return this.proposer.doWork();
	}

	/**
	 * Runs a background task of the store. Returns 0 if there was none.
	 */
	int backgroundTurn() {
		Runnable job = this.background.poll();
		if (job == null) {
			return 0;
		}
		job.run();
		return 1;
	}

	int applyTurn() {
		return this.apply.doWork();
	}

	int expiryTurn() {
		return this.expiry.doWork() + this.checkpoints.doWork();
	}

	void sync() {
		this.log.sync();
	}

	long syncedIndex() {
		return this.log.syncedIndex();
	}

	int watchTurn() {
		return this.watches.doWork();
	}

	WatchStream watch(WatchSink sink) {
		return this.watches.open(sink, WatchAuthorizer.ALLOW_ALL);
	}

	Lessor lessor() {
		return this.lessor;
	}

	StoreView view() {
		return this.store.view();
	}

	RangeResponse all() {
		return range(0, false);
	}

	/** Flushes the store and deletes old log segments, as the retention thread does. */
	void flush() {
		this.log.prepare();
		long index = this.store.view().appliedIndex();
		this.storage.flush();
		this.log.truncateBefore(index + 1);
	}

	/**
	 * Returns how many proposals have completed, except with the error of a stopped
	 * server.
	 */
	int acknowledged() {
		return this.acknowledged;
	}

	/** Returns the last revision that was published to watchers. */
	long lastRevisionSeen() {
		return this.lastRevisionSeen;
	}

	long appliedIndex() {
		return this.store.view().appliedIndex();
	}

	/** Returns everything that clients can read. */
	Dump dump() {
		List<String> leases = new ArrayList<>();
		for (long id : this.lessor.idsByRemaining(0)) {
			leases.add(id + "=" + requireNonNull(this.lessor.find(id)).keys().size());
		}
		leases.sort(null);
		// Uses a new store, since this one can have cached the hash of a compaction.
		KvHash hash = Fixtures.openStore(this.storage, Fixtures.MVCC_OPTIONS).hash(0);
		String summary = "revision " + hash.currentRevision() + ", compacted " + hash.compactRevision() + ", hash "
				+ hash.hash() + ", leases " + leases;
		List<RangeResponse> history = new ArrayList<>();
		long last = this.store.view().revision();
		for (long revision = Math.max(1, this.store.view().compactRevision()); revision <= last; revision++) {
			history.add(range(revision, true));
		}
		return new Dump(summary, range(0, false), history);
	}

	private RangeResponse range(long revision, boolean keysOnly) {
		RangeRequest request = RangeRequest.newBuilder()
			.setKey(ZERO)
			.setRangeEnd(ZERO)
			.setRevision(revision)
			.setKeysOnly(keysOnly)
			.build();
		return this.store.read((txn) -> txn.range(request, ResponseMemory.uncounted(Long.MAX_VALUE))).build();
	}

	/** Counts completed proposals, which complete in their order. */
	private final class Acknowledgement implements Completion {

		@Override
		public void done(Message response) {
			SimulatedServer.this.acknowledged++;
		}

		@Override
		public void failed(Throwable failure) {
			if (!(failure instanceof EtcdException refusal && refusal.error() == EtcdError.STOPPED)) {
				SimulatedServer.this.acknowledged++;
			}
		}

	}

	/** The current keys with their values, and the keys of each kept revision. */
	record Dump(String summary, RangeResponse current, List<RangeResponse> history) {
	}

}
