package dev.kvserver.client.internal.call;

import java.time.Duration;
import java.util.SplittableRandom;

/**
 * Exponential backoff with jitter. The delay doubles with each attempt up to a limit, and
 * is reduced at random by up to a half, so that clients that were disconnected together
 * do not reconnect together. Not thread-safe.
 */
public final class Backoff {

	public static final Duration DEFAULT_INITIAL = Duration.ofMillis(100);

	public static final Duration DEFAULT_MAX = Duration.ofSeconds(3);

	private static final int MAX_DOUBLINGS = 20;

	private final long initial;

	private final long max;

	private final SplittableRandom random;

	private int attempts;

	public Backoff(Duration initial, Duration max, long seed) {
		this.initial = initial.toNanos();
		this.max = max.toNanos();
		this.random = new SplittableRandom(seed);
	}

	/** Returns the delay after a failed attempt. */
	public Duration next() {
		int doublings = Math.min(this.attempts++, MAX_DOUBLINGS);
		double full = Math.min((double) this.max, (double) this.initial * (1L << doublings));
		return Duration.ofNanos((long) (full * (1 - this.random.nextDouble() / 2)));
	}

	/** Whether no attempt has failed since the last success. */
	public boolean isFirstAttempt() {
		return this.attempts == 0;
	}

	public void reset() {
		this.attempts = 0;
	}

}
