package dev.kvserver.jdbc.internal.log;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Briefly delays a round for the callers that the last round has answered. Many callers
 * make their next call at once, for example to release a lock. A round that began
 * immediately would just miss those calls, so that each of them would take two rounds:
 * <pre>
 * without a delay:  [a b c] [d e] [a b c] [d e]
 * with it:          [a b c]  [a b c d e]  [a b c d e]
 * </pre>
 *
 * The delay ends when there are as many new calls as the round has answered, and lasts a
 * fraction of that round at most. It only applies if at least half of the callers were
 * back in time after the round before, so that independent calls rarely wait for it.
 * <p>
 * Used by the log thread, except for {@link #called}.
 */
final class ReturningCallers {

	private static final long MAX_DELAY_NANOS = TimeUnit.MILLISECONDS.toNanos(2);

	/** The longest delay is the duration of the last round, divided by this number. */
	private static final int DELAY_DIVISOR = 4;

	/** The calls since the last round began. */
	private final AtomicInteger calls = new AtomicInteger();

	/** The calls between the last answers and {@link #deadlineNanos}. */
	private final AtomicInteger returned = new AtomicInteger();

	private volatile int answered;

	private volatile long deadlineNanos;

	private volatile boolean delaying;

	private int callsOfRound;

	private boolean prompt;

	ReturningCallers(long nowNanos) {
		this.deadlineNanos = nowNanos;
	}

	/**
	 * Counts a call that is ready for the next round, and returns whether the log thread
	 * has to be woken up. Any thread.
	 */
	boolean called(long nowNanos) {
		this.calls.incrementAndGet();
		return nowNanos - this.deadlineNanos >= 0 || this.returned.incrementAndGet() >= this.answered || !this.delaying;
	}

	/** Decides whether the calls that are waiting, if any, wait for further ones. */
	boolean delays(boolean hasCalls, long nowNanos) {
		this.delaying = hasCalls && this.prompt && this.returned.get() < this.answered
				&& nowNanos - this.deadlineNanos < 0;
		return this.delaying;
	}

	/** Returns the time until the delay ends, or else until the next poll. */
	long idleNanos(long nowNanos, long pollNanos) {
		return Math.max(1, (this.delaying ? this.deadlineNanos : pollNanos) - nowNanos);
	}

	void roundBegins() {
		this.callsOfRound = this.calls.getAndSet(0);
	}

	/** Records that the database has responded, before the calls get their answers. */
	void roundEnds(long beginNanos, long nowNanos) {
		if (this.callsOfRound > 0) {
			this.prompt = 2L * this.returned.getAndSet(0) >= this.answered;
			this.answered = this.callsOfRound;
			this.deadlineNanos = nowNanos + Math.min((nowNanos - beginNanos) / DELAY_DIVISOR, MAX_DELAY_NANOS);
		}
	}

}
