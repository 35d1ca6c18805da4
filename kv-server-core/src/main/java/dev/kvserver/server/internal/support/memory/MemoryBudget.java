package dev.kvserver.server.internal.support.memory;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Counts the memory of requests and responses in transit: responses being built, and
 * those that clients have not read yet. If the size of a response is known before it is
 * built, it can wait in a queue until there is enough memory.
 * <p>
 * Thread-safe; no method blocks. Everything that is taken must be released exactly once.
 */
public final class MemoryBudget {

	private static final Logger logger = LoggerFactory.getLogger(MemoryBudget.class);

	private final long bytesMax;

	private final AtomicLong bytes = new AtomicLong();

	/** Guarded by itself. */
	private final Queue<Waiter> waiters = new ArrayDeque<>();

	/** The size of the queue, so that the lock is not needed while it is empty. */
	private volatile int waiting;

	/** The number of calls of {@link #admit()} that were not processed yet. */
	private final AtomicInteger admitting = new AtomicInteger();

	/**
	 * Creates a budget.
	 * @param bytesMax the size of the budget in bytes, above 0
	 */
	public MemoryBudget(long bytesMax) {
		if (bytesMax <= 0) {
			throw new IllegalArgumentException("bytesMax: %d (expected: above 0)".formatted(bytesMax));
		}
		this.bytesMax = bytesMax;
	}

	/**
	 * Returns the size of the budget.
	 * @return bytes, above 0
	 */
	public long bytesMax() {
		return this.bytesMax;
	}

	/**
	 * Returns how much is in use.
	 * @return bytes; can be above {@link #bytesMax()} because of {@link #take}
	 */
	public long bytes() {
		return this.bytes.get();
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
	 * Takes memory as soon as it is available. Callers wait in the order of their calls.
	 * @param wanted bytes, from 0 to {@link #bytesMax()}
	 * @param taken called when the memory was taken, on this thread or on a thread that
	 * releases memory; must not block
	 * @throws IllegalArgumentException if more is wanted than the whole budget
	 */
	public void whenFree(long wanted, Runnable taken) {
		if (wanted > this.bytesMax) {
			throw new IllegalArgumentException("wanted: %d (expected: at most %d)".formatted(wanted, this.bytesMax));
		}
		if (tryTake(wanted)) {
			taken.run();
			return;
		}
		synchronized (this.waiters) {
			this.waiters.add(new Waiter(wanted, taken));
			this.waiting = this.waiters.size();
		}
		// Memory may have been released while the queue still seemed to be empty.
		admit();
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
	 * and repeats it if there were further calls meanwhile. This also avoids recursion if
	 * a waiter releases its memory at once.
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

	private @Nullable Waiter takeNext() {
		synchronized (this.waiters) {
			Waiter first = this.waiters.peek();
			if (first == null || !reserve(first.bytes)) {
				return null;
			}
			this.waiters.remove();
			this.waiting = this.waiters.size();
			return first;
		}
	}

	/**
	 * Never exceeds the budget, even for a moment: another caller would then wait without
	 * reason.
	 */
	private boolean reserve(long wanted) {
		long used = this.bytes.get();
		while (used + wanted <= this.bytesMax) {
			if (this.bytes.compareAndSet(used, used + wanted)) {
				return true;
			}
			used = this.bytes.get();
		}
		return false;
	}

	/** A caller that waits for memory. */
	private record Waiter(long bytes, Runnable taken) {
	}

}
