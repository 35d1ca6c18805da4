package dev.kvserver.jdbc.internal.log;

import java.sql.SQLException;
import java.sql.SQLInvalidAuthorizationSpecException;
import java.util.concurrent.TimeUnit;

import com.google.common.primitives.Longs;

/**
 * The pauses between failed rounds, which grow with the time since the first of them.
 * Used by the thread of the log.
 */
final class RoundBackoff {

	private static final long PAUSE_NANOS_MIN = TimeUnit.MILLISECONDS.toNanos(100);

	private static final long PAUSE_NANOS_MAX = TimeUnit.SECONDS.toNanos(1);

	/** Many refused logins can lock the account. */
	private static final long LOGIN_PAUSE_NANOS_MIN = TimeUnit.SECONDS.toNanos(2);

	private static final long LOGIN_PAUSE_NANOS_MAX = TimeUnit.SECONDS.toNanos(30);

	private boolean failing;

	private long sinceNanos;

	private long longestNanos;

	/** Returns the pause after a failure. */
	long pauseNanos(SQLException failure, long nowNanos) {
		boolean first = !this.failing;
		this.failing = true;
		this.sinceNanos = first ? nowNanos : this.sinceNanos;
		long failingNanos = nowNanos - this.sinceNanos;
		long pause;
		if (failure instanceof SQLInvalidAuthorizationSpecException) {
			pause = Longs.constrainToRange(failingNanos, LOGIN_PAUSE_NANOS_MIN, LOGIN_PAUSE_NANOS_MAX);
		}
		else {
			// Often only the connection is broken.
			pause = first ? 0 : Longs.constrainToRange(failingNanos / 4, PAUSE_NANOS_MIN, PAUSE_NANOS_MAX);
		}
		this.longestNanos = Math.max(this.longestNanos, pause);
		return pause;
	}

	/**
	 * Notes a success.
	 * @return how much later another instance with the same failures can succeed, since
	 * its next pause may have just begun; 0 if there were no pauses
	 */
	long reset() {
		long laterNanos = 2 * this.longestNanos;
		this.failing = false;
		this.longestNanos = 0;
		return laterNanos;
	}

}
