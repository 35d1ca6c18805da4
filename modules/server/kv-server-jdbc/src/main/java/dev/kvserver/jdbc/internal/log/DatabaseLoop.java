package dev.kvserver.jdbc.internal.log;

import java.sql.SQLException;

import dev.kvserver.api.Clock;
import dev.kvserver.jdbc.internal.sql.SharedLog;
import dev.kvserver.proto.databasepb.Batch;
import dev.kvserver.server.internal.support.loop.Agent;
import dev.kvserver.server.internal.support.metrics.Histogram;
import dev.kvserver.server.internal.support.metrics.LimitedLogger;
import dev.kvserver.server.internal.support.metrics.LogMetrics;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The log thread. Each round is one round trip to the database, which appends all pending
 * proposals as one row, and returns the new rows of all instances. The thread applies
 * them, and then runs the reads that waited before the round. Requests that arrive during
 * a round form the next round, so rows grow with the load. That round may wait a moment
 * for {@link ReturningCallers}.
 * <p>
 * Without calls, the thread polls at the times of its {@link PollSchedule}.
 * <p>
 * A row can be visible without being durable: PostgreSQL keeps a commit whose wait for
 * the standby was cancelled. So after a failure, and after a switch to another database
 * server, nothing is applied until a heartbeat has been committed cleanly. A row that
 * this instance has abandoned either precedes that heartbeat and is durable with it, or
 * follows it and does not count.
 */
final class DatabaseLoop implements Agent {

	private static final Logger logger = LimitedLogger.getLogger(DatabaseLoop.class);

	private final DatabaseLog log;

	private final SharedLog table;

	private final Clock clock;

	private final LogFollower follower;

	private final Presence presence;

	private final DatabaseContact contact;

	private final ProposalOutbox outbox;

	private final LeaseQuestions questions;

	private final WaitingReads reads;

	private final PollSchedule polls;

	private final ReturningCallers callers;

	private final FailoverWait failover;

	private final RoundBackoff backoff = new RoundBackoff();

	private final LogMetrics appends = new LogMetrics();

	/** Whether the last round has reached the end of the log. Only then is a row sent. */
	private boolean caughtUp;

	/** Whether the next rows may be visible without being durable. */
	private boolean inDoubt;

	/** When the round after a failure is due. */
	private long retryNanos;

	private long appendedNanos;

	/** Why a round has failed; empty once a row was appended again. */
	private volatile String failure = "";

	private volatile boolean stopped;

	DatabaseLoop(DatabaseLog log, LogFollower follower, Presence presence, DatabaseContact contact,
			ProposalOutbox outbox, LeaseQuestions questions, WaitingReads reads, PollSchedule polls) {
		this.log = log;
		this.table = log.table();
		this.clock = log.clock();
		this.appendedNanos = this.clock.nanoTime();
		this.follower = follower;
		this.presence = presence;
		this.contact = contact;
		this.outbox = outbox;
		this.questions = questions;
		this.reads = reads;
		this.polls = polls;
		this.callers = new ReturningCallers(this.appendedNanos);
		// Renewals were held back too, so all leases have to restart when the wait ends.
		this.failover = new FailoverWait(follower.log(), () -> follower.restartLeases(0));
	}

	LogMetrics appends() {
		return this.appends;
	}

	/**
	 * Records a new proposal or read, and returns whether the thread has to be woken up.
	 * Any thread.
	 */
	boolean called() {
		return this.callers.called(this.clock.nanoTime());
	}

	String failure() {
		return this.failure;
	}

	/**
	 * Stops the rounds, so that another instance takes over as the leader. Any thread.
	 */
	void stop() {
		this.stopped = true;
	}

	boolean isStopped() {
		return this.stopped;
	}

	/** Applies the rest of the log, without writing to it. */
	void replay() throws SQLException {
		do {
			requireFollowed(follow(exchange(null)));
			this.follower.compact();
		}
		while (!this.caughtUp);
		madeContact(false);
		// An earlier engine of this server may have been the leader.
		this.presence.endTerm();
	}

	/**
	 * Adds this instance to the list of instances, and raises the store's revision to at
	 * least {@code minRevision}.
	 */
	void join(long minRevision) throws SQLException {
		long before = this.follower.position().seq();
		while (!this.presence.hasWrittenAfter(before)) {
			Batch.Builder row = row().setMinRevision(minRevision);
			this.presence.addTo(row, this.clock.nanoTime());
			requireFollowed(follow(exchange(this.caughtUp ? row.build() : null)));
		}
		madeContact(true);
	}

	private static void requireFollowed(boolean followed) {
		if (!followed) {
			throw new ReplacedSnapshotException();
		}
	}

	/**
	 * Removes this instance from the list, so that the other instances need not wait to
	 * detect its absence. The log thread must have ended.
	 */
	void leave() throws SQLException {
		if (!this.inDoubt) {
			this.table.append(row().addLeave(this.log.memberId()).build(), this.follower.position());
		}
	}

	@Override
	public int doWork() {
		if (this.stopped) {
			return 0;
		}
		int work = this.follower.compact();
		long nowNanos = this.clock.nanoTime();
		boolean writing = (this.outbox.hasProposals() || this.questions.isUrgent()) && mayWrite();
		boolean wanted = this.failure.isEmpty() && (writing || !this.caughtUp || !this.reads.isEmpty());
		if (this.callers.delays(wanted && this.caughtUp, nowNanos) || (!wanted && nowNanos - nextRoundNanos() < 0)) {
			return work;
		}
		try {
			round(writing, nowNanos);
		}
		catch (SQLException ex) {
			failed(ex, nowNanos);
		}
		return 1;
	}

	private long nextRoundNanos() {
		return this.failure.isEmpty() ? this.polls.nextNanos() : this.retryNanos;
	}

	private void round(boolean writing, long nowNanos) throws SQLException {
		this.callers.roundBegins();
		long mark = this.reads.mark();
		if (this.inDoubt && !isFollowing(exchange(null))) {
			reload();
			return;
		}
		long server = this.table.server();
		Batch row = this.inDoubt ? row().build() : nextRow(writing, nowNanos);
		SharedLog.Page page = exchange(row);
		this.callers.roundEnds(nowNanos, this.clock.nanoTime());
		this.inDoubt = this.table.server() != server;
		if (this.inDoubt) {
			return;
		}
		if (!follow(page)) {
			reload();
			return;
		}
		if (!this.failure.isEmpty()) {
			this.failure = "";
			logger.info("The database {} can be used again", this.log.location());
		}
		madeContact(row != null);
		this.presence.publish();
		if (this.table.waitsForStandby() && this.follower.hasUnconfirmedWrites()) {
			// A read can grant a lock, so it must not see a release that can be lost.
			this.reads.handOver(this.outbox::afterNextCommit);
		}
		else if (this.caughtUp) {
			this.reads.release(mark);
		}
	}

	private void reload() {
		stop();
		this.log.reload().run();
	}

	private void madeContact(boolean appended) {
		long nowNanos = this.clock.nanoTime();
		long othersLaterNanos = this.backoff.reset(nowNanos);
		boolean outage = this.contact.gapNanos(nowNanos) > DatabaseContact.OUTAGE_NANOS;
		long uncountedNanos = this.contact.succeeded(nowNanos, appended) + othersLaterNanos;
		if (outage) {
			this.follower.restartLeases(othersLaterNanos);
			this.presence.endTerm();
		}
		else if (uncountedNanos > 0) {
			this.follower.prolongLeases(uncountedNanos, othersLaterNanos);
		}
		this.presence.update(nowNanos, uncountedNanos);
		if (uncountedNanos > 0 && this.presence.isGivingWay()) {
			logger.warn("Leases end late, since round trips to the database {} fail or take more than a second. "
					+ "A faster instance can take over as the leader. Look for throttled processors, long garbage "
					+ "collections, a slow network or a slow database", this.log.location());
		}
	}

	/** Returns {@code null} if there is nothing to append. */
	private @Nullable Batch nextRow(boolean wanted, long nowNanos) {
		if (!this.caughtUp) {
			return null;
		}
		Batch.Builder row = row();
		boolean due = this.presence.addTo(row, nowNanos) || nowNanos - this.appendedNanos >= Presence.HEARTBEAT_NANOS;
		if (!due && !wanted) {
			return null;
		}
		if (mayWrite()) {
			this.outbox.addTo(row, this.contact.isStalled(nowNanos));
			this.questions.addTo(row);
		}
		this.appendedNanos = nowNanos;
		return row.build();
	}

	private Batch.Builder row() {
		return DatabaseLog.row(this.log.memberId(), this.follower.position()).setServer(this.table.server());
	}

	private boolean mayWrite() {
		return !this.failover.isWaiting() && this.presence.isListed();
	}

	private SharedLog.Page exchange(@Nullable Batch row) throws SQLException {
		this.caughtUp = false;
		return (row != null) ? append(this.follower.admit(row)) : this.table.read(this.follower.position());
	}

	/** Whether the log still has the last row that was applied. */
	private static boolean isFollowing(SharedLog.Page page) {
		return page.outcome() == SharedLog.Outcome.COMPLETE || page.outcome() == SharedLog.Outcome.PARTIAL;
	}

	/**
	 * Applies a page, or returns {@code false} if it does not follow the applied rows.
	 */
	private boolean follow(SharedLog.Page page) {
		if (!isFollowing(page)) {
			return false;
		}
		boolean changed = this.follower.apply(page.rows());
		long nowNanos = this.clock.nanoTime();
		this.failover.update(this.table.server(), nowNanos);
		this.caughtUp = page.outcome() == SharedLog.Outcome.COMPLETE;
		this.polls.polled(nowNanos, changed);
		return true;
	}

	private SharedLog.Page append(Batch row) throws SQLException {
		long begin = Histogram.begin();
		SharedLog.Page page = this.table.append(row, this.follower.position());
		this.appends.syncs().end(begin);
		this.appends.bytes().add(row.getSerializedSize());
		return page;
	}

	private void failed(SQLException ex, long beginNanos) {
		String reason = String.valueOf(ex.getMessage());
		this.log.metrics().failures().increment();
		this.inDoubt = true;
		this.contact.failed();
		long nowNanos = this.clock.nanoTime();
		this.retryNanos = nowNanos + this.backoff.pauseNanos(beginNanos, nowNanos);
		if (!reason.equals(this.failure) && !this.stopped) {
			logger.warn("The database {} cannot be used. This is tried again: {}", this.log.location(), reason);
		}
		this.failure = reason;
	}

	@Override
	public long idleNanos() {
		long nowNanos = this.clock.nanoTime();
		return this.stopped ? Long.MAX_VALUE
				: Math.min(this.follower.idleNanos(), this.callers.idleNanos(nowNanos, nextRoundNanos()));
	}

}
