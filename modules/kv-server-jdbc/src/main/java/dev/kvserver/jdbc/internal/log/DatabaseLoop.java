package dev.kvserver.jdbc.internal.log;

import java.sql.SQLException;
import java.util.concurrent.TimeUnit;

import com.google.common.primitives.Longs;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

import dev.kvserver.jdbc.internal.sql.LogTable;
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

	/** Longer than another instance takes to give up a connection that hangs. */
	private static final long FAILOVER_NANOS = TimeUnit.SECONDS.toNanos(DatabaseLog.TIMEOUT_SECONDS + 1L);

	private final DatabaseLog log;

	private final LogTable table;

	private final LogFollower follower;

	private final Presence presence;

	private final ProposalOutbox outbox;

	private final LeaseQuestions questions;

	private final WaitingReads reads;

	private final LogMetrics appends = LogMetrics.create();

	/** Whether the last round has reached the end of the log. Only then is a row sent. */
	private boolean current;

	private long nextRoundNanos = System.nanoTime();

	private long changedNanos = this.nextRoundNanos;

	private long appendedNanos = this.nextRoundNanos;

	/** The last failover, until all instances have been heard of since. */
	private @Nullable Failover failover;

	/** Why the last round has failed; empty if it has not. */
	private volatile String failure = "";

	/** Why the state has to be loaded again; empty while the log can be followed. */
	private volatile String outdated = "";

	private volatile boolean stopped;

	DatabaseLoop(DatabaseLog log, LogFollower follower, Presence presence, ProposalOutbox outbox,
			LeaseQuestions questions, WaitingReads reads) {
		this.log = log;
		this.table = new LogTable(log.connection());
		this.follower = follower;
		this.presence = presence;
		this.outbox = outbox;
		this.questions = questions;
		this.reads = reads;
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
		while (!this.current);
		// An earlier engine of this server may have been the leader.
		this.presence.interrupt();
	}

	/** Adds this instance to the list, with a revision of at least the given one. */
	void join(long minRevision) throws SQLException {
		long before = this.follower.position().seq();
		while (!this.presence.hasWrittenAfter(before)) {
			Batch.Builder row = row().setMinRevision(minRevision);
			this.presence.addTo(row, System.nanoTime());
			requireFollowed(exchange(this.current ? row.build() : null));
		}
	}

	private static void requireFollowed(boolean followed) {
		if (!followed) {
			throw new ReplacedSnapshotException();
		}
	}

	/** Lets the others go on at once. The thread must have ended. */
	void leave() throws SQLException {
		if (this.current) {
			this.table.append(row().addLeave(this.log.memberId()).build(), this.follower.position());
		}
	}

	@Override
	public int doWork() {
		if (this.stopped) {
			return 0;
		}
		int work = this.follower.compact();
		long nowNanos = System.nanoTime();
		checkFailover(nowNanos);
		boolean writing = (this.outbox.hasProposals() || this.questions.isUrgent()) && mayWrite();
		boolean wanted = this.failure.isEmpty() && (writing || !this.current || !this.reads.isEmpty());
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
		this.current &= !this.presence.checkInterruption(nowNanos);
		if (!exchange(this.current ? nextRow(writing, nowNanos) : null)) {
			this.outdated = "it has to load the store from the database again";
			stop();
			this.log.reload().run();
			return;
		}
		if (!this.failure.isEmpty()) {
			this.failure = "";
			logger.info("The database {} answers again", this.log.location());
		}
		this.presence.publish();
		if (this.current) {
			this.reads.release(mark);
		}
	}

	/** Returns {@code null} if there is nothing to append. */
	private @Nullable Batch nextRow(boolean writing, long nowNanos) {
		Batch.Builder row = row();
		boolean due = this.presence.addTo(row, nowNanos) || nowNanos - this.appendedNanos >= Presence.HEARTBEAT_NANOS;
		if (!due && !writing) {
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
		return DatabaseLog.row(this.log.memberId(), this.follower.position());
	}

	/**
	 * After a failover, writes wait until the other instances have looked at the log. One
	 * of them may have acknowledged rows that are lost, and raises the revision then.
	 * Renewals wait too, so the time of all leases starts again afterwards.
	 */
	private void checkFailover(long nowNanos) {
		Failover last = this.failover;
		if (last != null
				&& (nowNanos - last.nanos() > FAILOVER_NANOS || this.presence.othersHaveWrittenAfter(last.seq()))) {
			this.failover = null;
			this.presence.interrupt();
		}
	}

	private boolean mayWrite() {
		return this.failover == null && this.presence.isListed();
	}

	/** Returns {@code false} if the log no longer has the last row that was applied. */
	private boolean exchange(@Nullable Batch row) throws SQLException {
		this.current = false;
		long server = this.table.server();
		LogTable.Page page = (row != null) ? append(row) : this.table.read(this.follower.position());
		if (page.outcome() == LogTable.Outcome.DELETED || page.outcome() == LogTable.Outcome.LOST) {
			return false;
		}
		boolean changed = this.follower.apply(page.rows());
		long nowNanos = System.nanoTime();
		if (server != 0 && server != this.table.server()) {
			this.failover = new Failover(this.follower.position().seq(), nowNanos);
		}
		this.presence.contact(nowNanos);
		this.current = page.outcome() == LogTable.Outcome.COMPLETE;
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

	/** The first attempt is made at once, since often only the connection is broken. */
	private void failed(SQLException ex) {
		String reason = String.valueOf(ex.getMessage());
		this.log.metrics().failures().increment();
		this.nextRoundNanos = System.nanoTime() + (this.failure.isEmpty() ? 0 : RETRY_NANOS);
		if (!reason.equals(this.failure) && !this.stopped) {
			logger.warn("The database {} cannot be used. This is tried again: {}", this.log.location(), reason);
		}
		this.failure = reason;
	}

	@Override
	public long idleNanos() {
		return this.stopped ? Long.MAX_VALUE
				: Math.min(this.follower.idleNanos(), Math.max(1, this.nextRoundNanos - System.nanoTime()));
	}

	/** When another database server has first answered, and the last row by then. */
	private record Failover(long seq, long nanos) {
	}

}
