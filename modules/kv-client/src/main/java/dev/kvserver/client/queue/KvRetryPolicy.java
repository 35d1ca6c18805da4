package dev.kvserver.client.queue;

import java.time.Duration;
import java.util.concurrent.TimeUnit;

/**
 * What the workers of a {@link KvQueue} do with an item that they cannot process.
 *
 * @param maxAttempts after how many claims without an acknowledgement an item has failed;
 * above 0
 * @param initialDelay the delay after the first attempt, which doubles with each further
 * one; 0 for no delays
 * @param maxDelay the limit up to which the delay grows
 * @param unreadableTimeout how long an item that cannot be decoded is left to other
 * instances before it fails
 */
public record KvRetryPolicy(int maxAttempts, Duration initialDelay, Duration maxDelay, Duration unreadableTimeout) {

	/**
	 * 10 attempts, delays from 1 second to 5 minutes, and 15 minutes for unreadable
	 * items.
	 */
	public static final KvRetryPolicy DEFAULT = new KvRetryPolicy(10, Duration.ofSeconds(1), Duration.ofMinutes(5),
			Duration.ofMinutes(15));

	/** Validates the values. */
	public KvRetryPolicy {
		if (maxAttempts < 1) {
			throw new IllegalArgumentException("maxAttempts: " + maxAttempts + " (expected: above 0)");
		}
		checkAtLeast("initialDelay", initialDelay, Duration.ZERO);
		checkAtLeast("maxDelay", maxDelay, initialDelay);
		checkAtLeast("unreadableTimeout", unreadableTimeout, Duration.ZERO);
	}

	private static void checkAtLeast(String name, Duration value, Duration min) {
		if (value.compareTo(min) < 0) {
			throw new IllegalArgumentException(name + ": " + value + " (expected: " + min + " or more)");
		}
	}

	/**
	 * There is no delay after the last attempt, so that the next worker gives the item
	 * up.
	 */
	Duration delayAfter(long attempt) {
		if (attempt >= this.maxAttempts) {
			return Duration.ZERO;
		}
		long grown = (long) Math.scalb((double) TimeUnit.MILLISECONDS.convert(this.initialDelay), (int) attempt - 1);
		return Duration.ofMillis(Math.min(grown, TimeUnit.MILLISECONDS.convert(this.maxDelay)));
	}

}
