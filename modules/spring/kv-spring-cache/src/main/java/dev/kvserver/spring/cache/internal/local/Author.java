package dev.kvserver.spring.cache.internal.local;

import java.util.concurrent.atomic.AtomicLong;

/**
 * Who has made a change in this instance. A put does not conflict with the changes of its
 * own author.
 *
 * @param thread the ID of the thread that has called the cache or the annotated method
 * @param time the {@linkplain #now() time} of the change. All changes of a transaction
 * have the time at which it began
 */
public record Author(long thread, long time) {

	private static final AtomicLong clock = new AtomicLong();

	/** Returns a positive number that is greater than all earlier ones. */
	public static long now() {
		return clock.incrementAndGet();
	}

	public static Author current() {
		return new Author(Thread.currentThread().threadId(), now());
	}

}
