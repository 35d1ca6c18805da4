package dev.kvserver.jdbc.internal.log;

import java.sql.SQLException;
import java.time.Duration;
import java.util.List;

import dev.kvserver.api.internal.format.Build;
import dev.kvserver.jdbc.internal.sql.SnapshotTable;
import dev.kvserver.proto.databasepb.SnapshotHeader;
import dev.kvserver.server.internal.engine.membership.LeaderAgent;
import dev.kvserver.server.internal.engine.membership.LeaderTerm;
import dev.kvserver.server.internal.engine.startup.ConsensusParts;
import dev.kvserver.server.internal.engine.startup.OpenedData;
import dev.kvserver.server.internal.replication.apply.ApplyLoop;
import dev.kvserver.server.internal.replication.apply.Membership;
import dev.kvserver.server.internal.replication.apply.ReplicatedState;
import dev.kvserver.server.internal.replication.compact.RevisionTimes;
import dev.kvserver.server.internal.shared.backup.EpochHistory;
import dev.kvserver.server.internal.store.auth.AuthStore;
import dev.kvserver.server.internal.store.auth.TokenProvider;
import dev.kvserver.server.internal.store.lease.Lessor;
import dev.kvserver.server.internal.store.mvcc.MvccOptions;
import dev.kvserver.server.internal.store.mvcc.MvccStore;
import dev.kvserver.server.internal.store.mvcc.view.StoreView;
import dev.kvserver.server.internal.store.storage.MemberIdentity;
import dev.kvserver.server.internal.store.storage.MemoryStorage;
import dev.kvserver.server.internal.support.loop.Agent;
import dev.kvserver.server.internal.support.loop.CompositeAgent;
import dev.kvserver.server.internal.support.loop.Scheduler;
import dev.kvserver.server.internal.support.memory.HeapQuota;
import dev.kvserver.server.options.KvServerOptions;

/**
 * The real consensus, store and lease expiry of one engine, without its threads. It
 * starts from the empty snapshot of the first row.
 */
final class SimulatedEngine {

	private final ReplicatedState state;

	private final DatabaseConsensus consensus;

	private final Agent timers;

	/** Replays the log and joins, like {@code DatabaseLogProvider}. Blocks. */
	SimulatedEngine(DatabaseLog log, LossCheck losses, Scheduler scheduler) throws SQLException {
		KvServerOptions options = KvServerOptions.builder().clock(log.clock()).build();
		MemoryStorage storage = new MemoryStorage();
		HeapQuota heap = new HeapQuota(1 << 26);
		OpenedData data = OpenedData.disposable(storage, new MemberIdentity(1, log.memberId()), Build.CURRENT);
		this.state = ReplicatedState.load(storage, data.format(),
				MvccStore.open(storage, new MvccOptions(heap.maxBytes(), 1_000), Runnable::run, null),
				new Lessor(2, true), Membership.load(storage, log.memberId(), List.of(), options.version()),
				new AuthStore(TokenProvider.of(options.auth(), 1 << 20, () -> 0), false));
		ConsensusParts parts = new ConsensusParts(options, data, this.state,
				new ApplyLoop(this.state, 1, log.memberId()), heap, scheduler, new RevisionTimes(log.clock(), null, 1),
				null);
		this.consensus = new DatabaseConsensus(parts, log, new SnapshotTable.Snapshot(1, SimulatedDatabase.FIRST_ROW,
				SnapshotHeader.getDefaultInstance(), Duration.ZERO));
		losses.beforeLoad(log);
		this.consensus.replay();
		this.consensus.join(losses.afterReplay(history()));
		this.timers = new CompositeAgent(this.consensus.timeouts(),
				new LeaderAgent(options, this.consensus, this.state, new LeaderTerm(this.consensus), List.of()));
	}

	DatabaseConsensus consensus() {
		return this.consensus;
	}

	Agent timers() {
		return this.timers;
	}

	StoreView view() {
		return this.state.store().view();
	}

	Lessor lessor() {
		return this.state.lessor();
	}

	EpochHistory history() {
		return this.state.epochs().published().history();
	}

}
