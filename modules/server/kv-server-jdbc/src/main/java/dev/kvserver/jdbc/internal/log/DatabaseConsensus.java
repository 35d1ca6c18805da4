package dev.kvserver.jdbc.internal.log;

import java.sql.SQLException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

import com.google.protobuf.Message;
import dev.kvserver.api.EtcdError;
import dev.kvserver.api.internal.format.Build;
import dev.kvserver.jdbc.internal.sql.LogPosition;
import dev.kvserver.jdbc.internal.sql.SnapshotTable;
import dev.kvserver.proto.databasepb.Instance;
import dev.kvserver.proto.etcdserverpb.InternalRaftRequest;
import dev.kvserver.proto.etcdserverpb.LeaseKeepAliveRequest;
import dev.kvserver.proto.etcdserverpb.LeaseKeepAliveResponse;
import dev.kvserver.proto.etcdserverpb.LeaseTimeToLiveRequest;
import dev.kvserver.proto.etcdserverpb.Member;
import dev.kvserver.server.failure.StorageException;
import dev.kvserver.server.internal.engine.startup.ConsensusParts;
import dev.kvserver.server.internal.replication.consensus.Consensus;
import dev.kvserver.server.internal.replication.consensus.ConsensusMetrics;
import dev.kvserver.server.internal.replication.consensus.LeaderCall;
import dev.kvserver.server.internal.replication.consensus.Leadership;
import dev.kvserver.server.internal.replication.log.Completion;
import dev.kvserver.server.internal.replication.log.Proposer;
import dev.kvserver.server.internal.replication.log.ReadBarrier;
import dev.kvserver.server.internal.service.rpc.RequestStep;
import dev.kvserver.server.internal.store.lease.Lease;
import dev.kvserver.server.internal.support.loop.Agent;
import dev.kvserver.server.internal.support.loop.AgentRunner;
import dev.kvserver.server.internal.support.loop.CompositeAgent;
import dev.kvserver.server.internal.support.metrics.ClusterMetrics;
import dev.kvserver.server.options.KvServerOptions;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The consensus of instances that share a database: the order of the rows in its log. No
 * write needs the leader, or any other instance. This class connects the parts, and fails
 * the calls that time out while the log thread waits for the database.
 */
public final class DatabaseConsensus implements Consensus {

	private static final Logger logger = LoggerFactory.getLogger(DatabaseConsensus.class);

	/** As in etcd with its default election timeout. */
	private static final long REQUEST_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(7);

	/** Delays the abort at shutdown, so a hanging database costs only one second. */
	private static final Executor AFTER_GRACE = CompletableFuture.delayedExecutor(1, TimeUnit.SECONDS, Runnable::run);

	private final ConsensusParts parts;

	private final DatabaseLog log;

	private final LogState state;

	private final Leadership leadership;

	private final ConsensusMetrics metrics;

	private final WaitingReads reads = new WaitingReads();

	private final ProposalOutbox outbox;

	private final LeaseQuestions questions;

	private final LogFollower follower;

	private final Presence presence;

	private final PollSchedule polls;

	private final DatabaseLoop loop;

	private final SnapshotWriter snapshots;

	private final AgentRunner thread;

	/** Creates the consensus of a state that was loaded from a snapshot. */
	public DatabaseConsensus(ConsensusParts parts, DatabaseLog log, SnapshotTable.Snapshot loaded) {
		KvServerOptions options = parts.options();
		this.parts = parts;
		this.log = log;
		this.state = new LogState(loaded.header().getCheckpoint());
		this.leadership = new Leadership(log.memberId(), this.state.term());
		this.outbox = new ProposalOutbox(parts, log.clock(), REQUEST_TIMEOUT_NANOS, this::called);
		this.questions = new LeaseQuestions(parts.state().lessor(), options.clock(), this.leadership);
		this.follower = new LogFollower(parts, this.state, loaded, this.outbox.pending(), this.questions);
		DatabaseContact contact = new DatabaseContact(nanoTime());
		this.presence = new Presence(describe(parts), this.state, this.leadership, contact);
		this.polls = new PollSchedule(nanoTime());
		this.loop = new DatabaseLoop(log, this.follower, this.presence, contact, this.outbox, this.questions,
				this.reads, this.polls);
		this.snapshots = new SnapshotWriter(log, this.follower, this.leadership);
		this.metrics = new ConsensusMetrics(this.outbox.pending().metrics(), this.loop.appends(),
				new ClusterMetrics(log.memberId()));
		this.thread = parts.scheduler().dedicated("kv-apply", this.loop);
	}

	private static Instance describe(ConsensusParts parts) {
		KvServerOptions options = parts.options();
		return QuotaCheck.describe(options)
			.setMember(Member.newBuilder()
				.setID(parts.data().memberId())
				.setName(options.name())
				.addAllClientURLs(options.advertisedUrls()))
			.setBuild(parts.state().format().build().encode())
			.setVersion(options.version())
			.build();
	}

	/** Applies the rows after the snapshot, before {@link #join}. Blocks. */
	public void replay() throws SQLException {
		this.loop.replay();
	}

	/**
	 * Adds this instance to the others, before {@link #start()}. Blocks.
	 * @param minRevision the revision to which the store is raised if it is below it, 0
	 * for none
	 */
	public void join(long minRevision) throws SQLException {
		this.loop.join(minRevision);
	}

	@Override
	public void start() {
		this.parts.apply().onCompacting(this::wakeUp);
		this.parts.scheduler().shared(timeouts()).start();
		this.parts.scheduler().blocking("kv-database-snapshot", this.snapshots).start();
		this.thread.start();
	}

	/** Returns the work that waits for the database. */
	Agent loop() {
		return this.loop;
	}

	/**
	 * Returns the work that enforces timeouts. It runs on another thread, so it continues
	 * while the loop waits for the database.
	 */
	Agent timeouts() {
		return new CompositeAgent(new Timeouts(), this.outbox.pending());
	}

	private long nanoTime() {
		return this.log.clock().nanoTime();
	}

	private void called() {
		if (this.loop.called()) {
			wakeUp();
		}
	}

	private void wakeUp() {
		this.thread.wakeUp();
	}

	/** Returns the last row that was applied. */
	public LogPosition position() {
		return this.follower.position();
	}

	/**
	 * Explains why this instance cannot follow the log. Only meaningful while there is no
	 * leader. Any thread.
	 */
	public String outage() {
		String failure = this.loop.failure();
		return "The database " + this.log.location()
				+ (failure.isEmpty() ? " does not answer" : " cannot be used: " + failure);
	}

	/** Sets the client URLs of this instance, for the others to list. */
	public void advertise(List<String> clientUrls) {
		this.presence.advertise(clientUrls);
	}

	@Override
	public Proposer proposer() {
		return this::propose;
	}

	private void propose(InternalRaftRequest request, Completion completion) {
		if (request.hasMemberUpdate()) {
			completion.failed(EtcdError.NOT_SUPPORTED_WITH_DATABASE.exception());
		}
		else {
			this.outbox.pending().propose(request, completion);
		}
	}

	@Override
	public Proposer leaderProposer(long term) {
		return this.outbox.pending().ofLeader(term);
	}

	@Override
	public void readIndex(ReadBarrier.Reader reader) {
		this.reads.add(reader, nanoTime());
		called();
	}

	@Override
	public void readDurable(ReadBarrier.Reader reader) {
		this.outbox.afterNextCommit(reader);
	}

	@Override
	public void setLockWaiters(int count) {
		this.polls.setLockWaiters(count, nanoTime());
		wakeUp();
	}

	@Override
	public boolean logsRenewals() {
		return true;
	}

	@Override
	public Leadership leadership() {
		return this.leadership;
	}

	@Override
	public void callLeader(LeaderCall call, Message request, Completion response) {
		switch (call) {
			case RENEW -> renew(((LeaseKeepAliveRequest) request).getID(), response);
			case TIME_TO_LIVE -> readIndex(RequestStep.afterBarrier(response,
					() -> this.questions.ask(((LeaseTimeToLiveRequest) request).getID(), response, nanoTime())));
			default -> response.failed(EtcdError.NOT_SUPPORTED_WITH_DATABASE.exception());
		}
	}

	private void renew(long id, Completion response) {
		propose(LeaseEntries.renewal(id), Completion.of((applied) -> {
			Lease lease = this.parts.state().lessor().find(id);
			response.done(LeaseKeepAliveResponse.newBuilder()
				.setID(id)
				.setTTL((lease != null) ? lease.ttlSeconds() : 0)
				.build());
		}, response::failed));
	}

	@Override
	public void transferLeadership(long memberId, Completion response) {
		response.failed(EtcdError.NOT_SUPPORTED_WITH_DATABASE.exception());
	}

	@Override
	public Peer peer(long memberId) {
		Instance instance = this.state.instances().get(memberId);
		return (instance != null) ? new Peer(true, 0, instance.getVersion()) : Peer.UNCONNECTED;
	}

	@Override
	public @Nullable Build build(long memberId) {
		Instance instance = this.state.instances().get(memberId);
		return (instance != null) ? LogState.build(instance) : null;
	}

	@Override
	public long committedIndex() {
		return this.parts.appliedIndex();
	}

	/**
	 * Never reports a stall: a hanging database is an outage, and restarting the server
	 * would not fix it.
	 */
	@Override
	public String stallReason() {
		return "";
	}

	@Override
	public ConsensusMetrics metrics() {
		return this.metrics;
	}

	@Override
	public void stop() {
		this.loop.stop();
		this.snapshots.stop();
		this.outbox.pending().stop();
		this.reads.close();
		this.questions.fail(nanoTime(), EtcdError.STOPPED);
	}

	@Override
	public void close() {
		boolean failed = this.loop.isStopped();
		stop();
		AFTER_GRACE.execute(this.log.connection()::abort);
		this.thread.close();
		this.parts.apply().onClose();
		try {
			if (!failed) {
				this.loop.leave();
			}
		}
		catch (SQLException | StorageException ex) {
			logger.debug("This instance could not leave. The others will find it silent", ex);
		}
	}

	/** Runs on the thread for timers. */
	private final class Timeouts implements Agent {

		@Override
		public int doWork() {
			long nowNanos = nanoTime();
			DatabaseConsensus.this.presence.checkOutage(nowNanos);
			DatabaseConsensus.this.reads.expire(nowNanos - REQUEST_TIMEOUT_NANOS, metrics().cluster().failedReads());
			DatabaseConsensus.this.questions.fail(nowNanos - REQUEST_TIMEOUT_NANOS, EtcdError.TIMEOUT);
			return 0;
		}

		@Override
		public long idleNanos() {
			return TimeUnit.MILLISECONDS.toNanos(100);
		}

	}

}
