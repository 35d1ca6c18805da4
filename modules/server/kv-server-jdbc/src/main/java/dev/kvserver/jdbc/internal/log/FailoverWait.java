package dev.kvserver.jdbc.internal.log;

import java.util.concurrent.TimeUnit;

/**
 * Holds back the writes of this instance after a failover of the database, until all
 * listed instances have reached the new server. One of them may have acknowledged rows
 * that are lost. Only that instance can detect the loss, and it then raises the revision
 * before it writes anything else. Used by the log thread.
 */
final class FailoverWait {

	/** Longer than another instance takes to abandon a connection that hangs. */
	private static final long MAX_WAIT_NANOS = TimeUnit.SECONDS.toNanos(DatabaseLog.TIMEOUT_SECONDS + 1L);

	private final LogState log;

	private final Runnable onEnd;

	private long server;

	private long sinceNanos;

	private boolean waiting;

	/** The action runs at the end of each wait. */
	FailoverWait(LogState log, Runnable onEnd) {
		this.log = log;
		this.onEnd = onEnd;
	}

	/**
	 * Records which database server has just responded. Called after its rows were
	 * applied.
	 */
	void update(long answering, long nowNanos) {
		if (answering != this.server) {
			this.server = answering;
			this.sinceNanos = nowNanos;
			this.waiting = !this.log.allHaveReached(answering);
		}
		else if (this.waiting && (this.log.allHaveReached(answering) || nowNanos - this.sinceNanos > MAX_WAIT_NANOS)) {
			this.waiting = false;
			this.onEnd.run();
		}
	}

	boolean isWaiting() {
		return this.waiting;
	}

}
