package dev.kvserver.server.internal.engine.startup;

import java.security.SecureRandom;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

import org.jspecify.annotations.Nullable;

import dev.kvserver.proto.etcdserverpb.InternalRaftRequest;
import dev.kvserver.server.internal.replication.apply.ApplyLoop;
import dev.kvserver.server.internal.replication.apply.Membership;
import dev.kvserver.server.internal.replication.apply.ReplicatedState;
import dev.kvserver.server.internal.replication.apply.TermStart;
import dev.kvserver.server.internal.replication.consensus.Consensus;
import dev.kvserver.server.internal.replication.consensus.LeaderCallHandler;
import dev.kvserver.server.internal.replication.consensus.StandaloneConsensus;
import dev.kvserver.server.internal.replication.consensus.StateMachine;
import dev.kvserver.server.internal.replication.log.EntryLevels;
import dev.kvserver.server.internal.replication.log.Log;
import dev.kvserver.server.internal.replication.log.LogEntry;
import dev.kvserver.server.internal.replication.log.LogLimits;
import dev.kvserver.server.internal.replication.log.LogRetention;
import dev.kvserver.server.internal.store.storage.Disk;
import dev.kvserver.server.internal.store.storage.FormatLevel;
import dev.kvserver.server.internal.support.loop.Agent;
import dev.kvserver.server.internal.support.loop.AgentRunner;
import dev.kvserver.server.internal.support.loop.Scheduler;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.server.options.MemoryPlan;

import static java.util.Objects.requireNonNull;

/**
 * Provides the parts from which a {@link LogSource} opens the consensus of an engine.
 */
public final class ConsensusOpener {

	private final KvServerOptions options;

	private final OpenedData data;

	private final ReplicatedState state;

	private final ApplyLoop apply;

	private final LogLimits limits;

	private final LongSupplier appliedIndex;

	private final DiskOptions disk;

	private final LeaderCallHandler leaderCalls;

	private final Scheduler scheduler;

	private final Consumer<Throwable> onFailure;

	/** Removes compacted revisions; none if the thread of the log does that. */
	private @Nullable AgentRunner remover;

	public ConsensusOpener(KvServerOptions options, OpenedData data, ReplicatedState state, ApplyLoop apply,
			DiskOptions disk, LeaderCallHandler leaderCalls, Scheduler scheduler, Consumer<Throwable> onFailure) {
		this.disk = disk;
		this.leaderCalls = leaderCalls;
		this.scheduler = scheduler;
		this.onFailure = onFailure;
		this.options = options;
		this.data = data;
		this.state = state;
		this.apply = apply;
		int headerBytes = RequestSizes.headerBytes(data.memberId());
		this.limits = LogLimits.DEFAULTS
			.withRequestBytesMax(Math.max(1, options.port().limits().maxRequestBytes() - headerBytes))
			.within(MemoryPlan.of(options))
			.withFormat(EntryLevels.CURRENT, state.format()::active);
		this.appliedIndex = () -> state.store().view().appliedIndex();
	}

	public KvServerOptions options() {
		return this.options;
	}

	public OpenedData data() {
		return this.data;
	}

	public Membership membership() {
		return this.state.membership();
	}

	public Disk disk() {
		return this.disk.disk();
	}

	public LogLimits limits() {
		return this.limits;
	}

	/** Opens the consensus of a single server and begins a new term. */
	Consensus standalone() {
		Log log = requireNonNull(this.data.log());
		log.replay(this.appliedIndex.getAsLong(), this.apply::apply);
		List<LogEntry> entries = TermStart.entries(log, this.state.membership(), this.options.name(),
				this.options.cluster().peerUrls(), new SecureRandom().nextLong());
		log.append(entries);
		this.apply.apply(entries);
		raiseFormat(log);
		Agent retention = this.data.durable() ? new LogRetention(log, this.data.storage(), this.appliedIndex,
				this.disk.segmentBytes(), this.options.log()) : null;
		return new StandaloneConsensus(log, this.apply, this.data.memberId(), this.limits, this.options.log().sync(),
				this.options.clock(), retention, this.leaderCalls, this.scheduler);
	}

	/** A single server does not know the builds of members that were added to it. */
	private void raiseFormat(Log log) {
		FormatLevel format = this.state.format();
		InternalRaftRequest rise = format.due(List.of(format.build()));
		if (rise != null && this.state.membership().others().isEmpty()) {
			format.prepare(rise.getFormatLevel());
			List<LogEntry> entries = List.of(new LogEntry(log.lastIndex() + 1, log.term(), rise, null));
			log.append(entries);
			this.apply.apply(entries);
		}
	}

	/** Starts the consensus when everything that receives entries and events is ready. */
	public void start(Consensus consensus) {
		if (this.remover != null) {
			this.remover.start();
		}
		consensus.start();
	}

	/**
	 * Returns the state for a log that is shared with others. An own log is replayed
	 * first, which exists if a single server becomes the first member of a cluster.
	 */
	public StateMachine stateMachine() {
		Log log = this.data.log();
		if (log != null) {
			log.replay(this.appliedIndex.getAsLong(), this.apply::apply);
			this.data.storage().flush();
		}
		MemberStateMachine replicated = new MemberStateMachine(this.state, this.data.storage(), this.data::acknowledged,
				this.apply, this.leaderCalls, this.onFailure);
		replicated.verifyAfterDamage();
		this.remover = this.scheduler.blocking("kv-compaction", replicated);
		this.apply.onCompacting(this.remover::wakeUp);
		return replicated;
	}

}
