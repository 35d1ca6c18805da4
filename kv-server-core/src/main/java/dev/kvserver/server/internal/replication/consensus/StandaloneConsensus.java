package dev.kvserver.server.internal.replication.consensus;

import com.google.protobuf.Message;
import dev.kvserver.api.EtcdError;
import dev.kvserver.api.internal.format.Build;
import dev.kvserver.server.internal.replication.apply.ApplyLoop;
import dev.kvserver.server.internal.replication.log.Completion;
import dev.kvserver.server.internal.replication.log.Log;
import dev.kvserver.server.internal.replication.log.LogLimits;
import dev.kvserver.server.internal.replication.log.LogLoop;
import dev.kvserver.server.internal.replication.log.Proposer;
import dev.kvserver.server.internal.replication.log.ReadBarrier;
import dev.kvserver.server.internal.support.loop.Agent;
import dev.kvserver.server.internal.support.loop.AgentRunner;
import dev.kvserver.server.internal.support.loop.CompositeAgent;
import dev.kvserver.server.internal.support.loop.Scheduler;
import dev.kvserver.server.internal.support.loop.StallDetector;
import dev.kvserver.server.internal.support.metrics.ClusterMetrics;
import org.jspecify.annotations.Nullable;

/**
 * The consensus of a single server: its own log determines the order, and the server is
 * always the leader.
 * <p>
 * One thread writes the log and applies the entries, which avoids switching threads for
 * each batch.
 */
public final class StandaloneConsensus implements Consensus {

	private final ApplyLoop apply;

	private final LogLoop loop;

	private final Agent writer;

	private final @Nullable Agent retention;

	private final Leadership leadership;

	private final ConsensusMetrics metrics;

	private final LeaderCallHandler leaderCalls;

	private final Scheduler scheduler;

	private final StallDetector progress = new StallDetector("writing the log or applying entries");

	/**
	 * Creates the consensus.
	 * @param log the log, which must have been replayed and which the caller closes
	 * @param apply applies entries
	 * @param memberId the id of this member
	 * @param limits the limits for proposals
	 * @param sync syncs the log between appends, {@code null} if that is not needed
	 * @param retention deletes old log segments, {@code null} if there are none
	 * @param leaderCalls handles the calls that are addressed to the leader
	 * @param scheduler creates the threads
	 */
	public StandaloneConsensus(Log log, ApplyLoop apply, long memberId, LogLimits limits, @Nullable Agent sync,
			@Nullable Agent retention, LeaderCallHandler leaderCalls, Scheduler scheduler) {
		this.apply = apply;
		this.loop = new LogLoop(log, apply, limits);
		this.writer = (sync != null) ? new CompositeAgent(this.loop, sync) : this.loop;
		this.retention = retention;
		this.leadership = Leadership.ofOnlyMember(memberId, log.term());
		this.metrics = new ConsensusMetrics(this.loop.metrics(), log.metrics(), new ClusterMetrics(memberId));
		this.leaderCalls = leaderCalls;
		this.scheduler = scheduler;
	}

	@Override
	public void start() {
		AgentRunner thread = this.scheduler.dedicated("kv-apply",
				this.progress.of(new CompositeAgent(this.writer, this.apply)));
		this.loop.onProposed(thread::wakeUp);
		this.apply.onCompacting(thread::wakeUp);
		thread.start();
		if (this.retention != null) {
			this.scheduler.dedicated("kv-retention", this.retention).start();
		}
	}

	@Override
	public Proposer proposer() {
		return this.loop;
	}

	@Override
	public Proposer leaderProposer(long term) {
		return this.loop;
	}

	/**
	 * Reads never wait, since a write is acknowledged only after a view that contains it
	 * has been published.
	 */
	@Override
	public void readIndex(ReadBarrier.Reader reader) {
		reader.ready();
	}

	@Override
	public Leadership leadership() {
		return this.leadership;
	}

	@Override
	public void callLeader(LeaderCall call, Message request, Completion response) {
		this.leaderCalls.handle(call, request, response);
	}

	@Override
	public void transferLeadership(long memberId, Completion response) {
		response.failed(EtcdError.BAD_LEADER_TRANSFEREE.exception());
	}

	@Override
	public Peer peer(long memberId) {
		return Peer.UNCONNECTED;
	}

	@Override
	public @Nullable Build build(long memberId) {
		return null;
	}

	@Override
	public long committedIndex() {
		return this.loop.committedIndex();
	}

	@Override
	public String stallReason() {
		return this.progress.stallReason();
	}

	@Override
	public ConsensusMetrics metrics() {
		return this.metrics;
	}

	@Override
	public void stop() {
		this.loop.stop();
	}

	/** The threads and the log are closed by the engine. */
	@Override
	public void close() {
		stop();
	}

}
