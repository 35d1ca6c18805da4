package dev.kvserver.jdbc.internal.log;

import java.sql.SQLException;
import java.util.concurrent.TimeUnit;

import com.google.common.primitives.Longs;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

import dev.kvserver.api.Clock;
import dev.kvserver.jdbc.internal.sql.LogTable;
import dev.kvserver.jdbc.internal.sql.SharedLog;
import dev.kvserver.proto.databasepb.Batch;
import dev.kvserver.server.internal.support.loop.Agent;
import dev.kvserver.server.internal.support.metrics.Histogram;
import dev.kvserver.server.internal.support.metrics.LimitedLogger;
import dev.kvserver.server.internal.support.metrics.LogMetrics;

/**
 * The thread of the log. Each round is one round trip to the database, which appends all
 * that waits as one row, and returns the new rows of all instances. The thread applies
 * them, and then runs the reads that waited before the round. What arrives meanwhile
 * forms the next round, so rows grow with the load.
 * <p>
 * Without calls, it polls: often while other instances write, and less so the longer
 * nothing changes.
 */
final class DatabaseLoop implements Agent {

	private static final Logger logger = LimitedLogger.getLogger(DatabaseLoop.class);

	private static final long POLL_NANOS_MIN = TimeUnit.MILLISECONDS.toNanos(20);

	private static final long POLL_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(125);

	/** The time between two polls is this part of the time since the last change. */
	private static final int QUIET_SHARE = 32;

	private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

	private final DatabaseLog log;

	private final SharedLog table;

	private final Clock clock;

	private final LogFollower follower;

	private final Presence presence;

	private final ProposalOutbox outbox;

	private final LeaseQuestions questions;

	private final WaitingReads reads;

	private final FailoverWait failover;

	private final LogMetrics appends = LogMetrics.create();

	/** Whether the last round has reached the end of the log. Only then is a row sent. */
	private boolean caughtUp;

	private long nextRoundNanos;

	private long changedNanos;

	private long appendedNanos;

	/** Why a round has failed; empty once a row was appended again. */
	private volatile String failure = "";

	/** Why the state has to be loaded again; empty while the log can be followed. */
	private volatile String outdated = "";

	private volatile boolean stopped;

	DatabaseLoop(DatabaseLog log, LogFollower follower, Presence presence, ProposalOutbox outbox,
			LeaseQuestions questions, WaitingReads reads) {
		this.log = log;
		this.table = log.table();
		this.clock = log.clock();
		this.nextRoundNanos = this.clock.nanoTime();
		this.changedNanos = this.nextRoundNanos;
		this.appendedNanos = this.nextRoundNanos;
		this.follower = follower;
		this.presence = presence;
		this.outbox = outbox;
		this.questions = questions;
		this.reads = reads;
		// Renewals have waited too, so the time of all leases has to start again.
		this.failover = new FailoverWait(follower.log(), presence::endTerm);
	}

	LogMetrics appends() {
		return this.appends;
	}

	String failure() {
		return this.failure;
	}

	String outdated() {
		return this.outdated;
	}

	/** Ends the rounds, so that another instance leads. Any thread. */
	void stop() {
		this.stopped = true;
	}

	boolean isStopped() {
		return this.stopped;
	}

	/** Applies the rest of the log, without writing to it. */
	void replay() throws SQLException {
		do {
			requireFollowed(exchange(null));
			this.follower.compact();
		}
		while (!this.caughtUp);
		this.presence.contact(this.clock.nanoTime());
		// An earlier engine of this server may have been the leader.
		this.presence.endTerm();
	}

	/** Adds this instance to the list, with a revision of at least the given one. */
	void join(long minRevision) throws SQLException {
		long before = this.follower.position().seq();
		while (!this.presence.hasWrittenAfter(before)) {
			Batch.Builder row = row().setMinRevision(minRevision);
			this.presence.addTo(row, this.clock.nanoTime());
			requireFollowed(exchange(this.caughtUp ? row.build() : null));
		}
		this.presence.contact(this.clock.nanoTime());
	}

	private static void requireFollowed(boolean followed) {
		if (!followed) {
			throw new ReplacedSnapshotException();
		}
	}

	/** Lets the others go on at once. The thread must have ended. */
	void leave() throws SQLException {
		if (this.caughtUp) {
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
		if (!wanted && nowNanos - this.nextRoundNanos < 0) {
			return work;
		}
		try {
			round(writing, nowNanos);
		}
		catch (SQLException ex) {
			failed(ex);
		}
		return 1;
	}

	private void round(boolean writing, long nowNanos) throws SQLException {
		long mark = this.reads.mark();
		boolean failing = !this.failure.isEmpty();
		Batch row = this.caughtUp ? nextRow(writing || failing, nowNanos) : null;
		if (!exchange(row)) {
			this.outdated = "it has to load the store from the database again";
			stop();
			this.log.reload().run();
			return;
		}
		if (failing && row == null) {
			// A database that answers queries can still refuse writes, as with a full
			// disk.
			this.nextRoundNanos = nowNanos;
			return;
		}
		if (failing) {
			this.failure = "";
			logger.info("The database {} can be used again", this.log.location());
		}
		this.presence.contact(this.clock.nanoTime());
		this.presence.publish();
		if (this.caughtUp) {
			this.reads.release(mark);
		}
	}

	/** Returns {@code null} if there is nothing to append. */
	private @Nullable Batch nextRow(boolean wanted, long nowNanos) {
		Batch.Builder row = row();
		boolean due = this.presence.addTo(row, nowNanos) || nowNanos - this.appendedNanos >= Presence.HEARTBEAT_NANOS;
		if (!due && !wanted) {
			return null;
		}
		if (mayWrite()) {
			this.outbox.addTo(row);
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

	/** Returns {@code false} if the log no longer has the last row that was applied. */
	private boolean exchange(@Nullable Batch row) throws SQLException {
		this.caughtUp = false;
		LogTable.Page page = (row != null) ? append(row) : this.table.read(this.follower.position());
		if (page.outcome() == LogTable.Outcome.DELETED || page.outcome() == LogTable.Outcome.LOST) {
			return false;
		}
		boolean changed = this.follower.apply(page.rows());
		long nowNanos = this.clock.nanoTime();
		this.failover.update(this.table.server(), nowNanos);
		this.caughtUp = page.outcome() == LogTable.Outcome.COMPLETE;
		this.changedNanos = changed ? nowNanos : this.changedNanos;
		this.nextRoundNanos = nowNanos
				+ Longs.constrainToRange((nowNanos - this.changedNanos) / QUIET_SHARE, POLL_NANOS_MIN, POLL_NANOS_MAX);
		return true;
	}

	private LogTable.Page append(Batch row) throws SQLException {
		long begin = Histogram.begin();
		LogTable.Page page = this.table.append(row, this.follower.position());
		this.appends.syncs().end(begin);
		this.appends.bytes().add(row.getSerializedSize());
		return page;
	}

	/**
	 * The first new attempt is made at once, since often only the connection is broken.
	 */
	private void failed(SQLException ex) {
		String reason = String.valueOf(ex.getMessage());
		this.log.metrics().failures().increment();
		this.nextRoundNanos = this.clock.nanoTime() + (this.failure.isEmpty() ? 0 : RETRY_NANOS);
		if (!reason.equals(this.failure) && !this.stopped) {
			logger.warn("The database {} cannot be used. This is tried again: {}", this.log.location(), reason);
		}
		this.failure = reason;
	}

	@Override
	public long idleNanos() {
		return this.stopped ? Long.MAX_VALUE
				: Math.min(this.follower.idleNanos(), Math.max(1, this.nextRoundNanos - this.clock.nanoTime()));
	}

}
