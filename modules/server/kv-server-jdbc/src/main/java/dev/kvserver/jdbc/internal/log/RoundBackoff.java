package dev.kvserver.jdbc.internal.log;

import java.util.concurrent.TimeUnit;

import com.google.common.primitives.Longs;

/**
 * The pauses between failed rounds, which grow with the time since the first of them.
 * Used by the log thread.
 */
final class RoundBackoff {

	private static final long MIN_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

	private static final long MAX_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(1);

	/** For how long a statement or a login that hangs can hold up another instance. */
	private static final long MAX_HANGING_NANOS = TimeUnit.SECONDS.toNanos(10);

	private boolean failing;

	private long sinceNanos;

	private long nextRoundNanos;

	private long longestPauseNanos;

	private long longestRoundNanos;

	/** Returns the pause after a failed round that began at {@code beginNanos}. */
	long pauseNanos(long beginNanos, long nowNanos) {
		boolean first = !this.failing;
		this.failing = true;
		this.sinceNanos = first ? nowNanos : this.sinceNanos;
		long failingNanos = nowNanos - this.sinceNanos;
		// The first retry is immediate, since often only the connection is broken.
		long pause = first ? 0 : Longs.constrainToRange(failingNanos / 4, MIN_PAUSE_NANOS, MAX_PAUSE_NANOS);
		this.longestPauseNanos = Math.max(this.longestPauseNanos, pause);
		this.longestRoundNanos = Math.max(this.longestRoundNanos, nowNanos - beginNanos);
		this.nextRoundNanos = nowNanos + pause;
		return pause;
	}

	/**
	 * Notes a success.
	 * @return how much later another instance with the same failures can succeed, since
	 * it may have just begun a round that hangs, or a longer pause; 0 without failures
	 */
	long reset(long nowNanos) {
		if (!this.failing) {
			return 0;
		}
		long roundNanos = Math.max(this.longestRoundNanos, nowNanos - this.nextRoundNanos);
		long laterNanos = Math.min(roundNanos, MAX_HANGING_NANOS) + 2 * this.longestPauseNanos;
		this.failing = false;
		this.longestPauseNanos = 0;
		this.longestRoundNanos = 0;
		return laterNanos;
	}

}
