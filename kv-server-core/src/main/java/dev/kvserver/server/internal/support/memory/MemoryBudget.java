package dev.kvserver.server.internal.support.memory;

import java.util.Comparator;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

import dev.kvserver.api.internal.Checks;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Counts the memory of requests and responses in transit: responses being built, and
 * those that clients have not read yet. If the size of a response is known before it is
 * built, its request can wait in a queue until there is enough memory. The oldest and the
 * newest waiter take turns, so that a client that sends thousands of requests without
 * reading the responses does not delay later requests.
 * <p>
 * Thread-safe; no method blocks. Everything that is taken must be released exactly once.
 */
public final class MemoryBudget {

	private static final Logger logger = LoggerFactory.getLogger(MemoryBudget.class);

	/** How long a client may read nothing while others wait for its memory. */
	private static final int STALL_TIMEOUT_SECONDS = 5;

	private final long maxBytes;

	private final AtomicLong bytes = new AtomicLong();

	/** Guarded by itself. */
	private final NavigableSet<Waiter> waiters = new TreeSet<>(Comparator.comparingLong((each) -> each.number));

	/** Guarded by the waiters. */
	private long lastNumber;

	/**
	 * Bytes granted ahead of the oldest waiter. Guarded by {@code waiters}.
	 */
	private long overtakenBytes;

	/** Whether a client has stalled since the queue was last empty. */
	private volatile boolean stallDetected;

	private final AtomicLong lostSeconds = new AtomicLong();

	/** The size of the queue, so that the lock is not needed while it is empty. */
	private volatile int waiting;

	/** The number of calls of {@link #admit()} that were not processed yet. */
	private final AtomicInteger admitting = new AtomicInteger();

	/**
	 * Creates a budget.
	 * @param maxBytes the size of the budget in bytes, above 0
	 */
	public MemoryBudget(long maxBytes) {
		Checks.require(maxBytes > 0, "maxBytes", maxBytes, "above 0");
		this.maxBytes = maxBytes;
	}

	/**
	 * Returns the size of the budget.
	 * @return bytes, above 0
	 */
	public long maxBytes() {
		return this.maxBytes;
	}

	/**
	 * Returns how much is in use.
	 * @return bytes; can be above {@link #maxBytes()} because of {@link #take}
	 */
	public long bytes() {
		return this.bytes.get();
	}

	public boolean isUsedUp() {
		return bytes() >= this.maxBytes;
	}

	/**
	 * Whether the budget is exceeded by a quarter or more. This is possible because
	 * {@link #take} never waits.
	 */
	public boolean isOverdrawn() {
		return bytes() - this.maxBytes >= this.maxBytes / 4;
	}

	/**
	 * Decides whether to discard the response of a stalled client. After the first stall,
	 * a shorter timeout applies until no caller is waiting for memory.
	 * @param stalledSeconds how long the client has read little or nothing
	 * @return {@code true} if others need its memory now
	 */
	public boolean givesUpAfter(int stalledSeconds) {
		boolean due = this.waiting > 0 && stalledSeconds > (this.stallDetected ? 1 : STALL_TIMEOUT_SECONDS);
		if (due) {
			synchronized (this.waiters) {
				this.stallDetected = this.waiting > 0;
			}
		}
		return due;
	}

	/** Notes that a client has held memory for a second with little or no progress. */
	public void noteLostSecond() {
		this.lostSeconds.incrementAndGet();
	}

	/** How often {@link #noteLostSecond()} has been called. */
	public long lostSeconds() {
		return this.lostSeconds.get();
	}

	/**
	 * Returns how many callers of {@link #whenFree} are waiting.
	 * @return the number, 0 for none
	 */
	public int waiting() {
		return this.waiting;
	}

	/**
	 * Takes memory that is already in use, even if the budget is exceeded.
	 * @param wanted bytes, at least 0
	 */
	public void take(long wanted) {
		this.bytes.addAndGet(wanted);
	}

	/**
	 * Takes memory if it is available and no caller is waiting.
	 * @param wanted bytes, at least 0
	 * @return whether the memory was taken
	 */
	public boolean tryTake(long wanted) {
		return this.waiting == 0 && reserve(wanted);
	}

	/**
	 * Takes memory as soon as it is available.
	 * @param wanted bytes, from 0 to {@link #maxBytes()}
	 * @param taken called when the memory was taken, on this thread or on a thread that
	 * releases memory; must not block
	 * @return the waiter, {@code null} if the memory was taken at once
	 * @throws IllegalArgumentException if more is wanted than the whole budget
	 */
	public @Nullable Waiter whenFree(long wanted, Runnable taken) {
		if (wanted > this.maxBytes) {
			throw new IllegalArgumentException("wanted: %d (expected: at most %d)".formatted(wanted, this.maxBytes));
		}
		if (tryTake(wanted)) {
			taken.run();
			return null;
		}
		Waiter waiter;
		synchronized (this.waiters) {
			waiter = new Waiter(++this.lastNumber, wanted, taken);
			this.waiters.add(waiter);
			this.waiting = this.waiters.size();
		}
		// Memory may have been released while the queue still seemed to be empty.
		admit();
		return waiter;
	}

	/**
	 * Releases memory that was taken.
	 * @param taken bytes, at least 0
	 */
	public void release(long taken) {
		this.bytes.addAndGet(-taken);
		if (this.waiting > 0) {
			admit();
		}
	}

	/**
	 * Runs the waiters for which there is memory. Only one thread does this at a time,
	 * and makes another pass if this method was called again in the meantime. This also
	 * avoids recursion if a waiter releases its memory at once.
	 */
	private void admit() {
		if (this.admitting.getAndIncrement() != 0) {
			return;
		}
		int seen = 1;
		do {
			for (Waiter next = takeNext(); next != null; next = takeNext()) {
				run(next.taken);
			}
			seen = this.admitting.addAndGet(-seen);
		}
		while (seen != 0);
	}

	/** A failure must not prevent the other waiters from running. */
	private static void run(Runnable taken) {
		try {
			taken.run();
		}
		catch (Throwable ex) {
			logger.error("A request that was waiting for memory failed", ex);
		}
	}

	/** Newer waiters may overtake the oldest by at most one budget's worth of bytes. */
	private @Nullable Waiter takeNext() {
		synchronized (this.waiters) {
			if (this.waiters.isEmpty()) {
				return null;
			}
			Waiter oldest = this.waiters.first();
			Waiter newest = this.waiters.last();
			boolean mayOvertake = this.waiters.size() > 1 && this.overtakenBytes + newest.bytes <= this.maxBytes;
			boolean newestFirst = mayOvertake && this.overtakenBytes == 0;
			if (!newestFirst && reserve(oldest.bytes)) {
				this.overtakenBytes = 0;
				remove(oldest);
				return oldest;
			}
			if (mayOvertake && reserve(newest.bytes)) {
				this.overtakenBytes += newest.bytes;
				remove(newest);
				return newest;
			}
			return null;
		}
	}

	private boolean remove(Waiter waiter) {
		synchronized (this.waiters) {
			boolean removed = this.waiters.remove(waiter);
			this.waiting = this.waiters.size();
			if (this.waiters.isEmpty()) {
				this.overtakenBytes = 0;
				this.stallDetected = false;
			}
			return removed;
		}
	}

	/**
	 * Reserves memory without exceeding the budget even briefly, since that could make
	 * another caller wait needlessly.
	 */
	private boolean reserve(long wanted) {
		long used = this.bytes.get();
		while (used + wanted <= this.maxBytes) {
			if (this.bytes.compareAndSet(used, used + wanted)) {
				return true;
			}
			used = this.bytes.get();
		}
		return false;
	}

	/** A caller that waits for memory. */
	public final class Waiter {

		private final long number;

		private final long bytes;

		private final Runnable taken;

		private Waiter(long number, long bytes, Runnable taken) {
			this.number = number;
			this.bytes = bytes;
			this.taken = taken;
		}

		/**
		 * Stops waiting.
		 * @return {@code false} if it is too late, and the memory is taken
		 */
		public boolean cancel() {
			boolean removed = remove(this);
			admit();
			return removed;
		}

	}

}
