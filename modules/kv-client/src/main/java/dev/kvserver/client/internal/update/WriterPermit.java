package dev.kvserver.client.internal.update;

import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

import org.jspecify.annotations.Nullable;

/** The right of one thread to use a {@link KeyWriter}. */
final class WriterPermit {

	private final Semaphore semaphore;

	private boolean released;

	private WriterPermit(Semaphore semaphore) {
		this.semaphore = semaphore;
	}

	/** Returns {@code null} if the writer was not free in time. */
	static @Nullable WriterPermit tryAcquire(Semaphore semaphore, long waitNanos) throws InterruptedException {
		return semaphore.tryAcquire(waitNanos, TimeUnit.NANOSECONDS) ? new WriterPermit(semaphore) : null;
	}

	/** Whether another thread waits for the writer. */
	boolean isAwaited() {
		return this.semaphore.hasQueuedThreads();
	}

	/** Further calls have no effect. */
	void release() {
		if (!this.released) {
			this.released = true;
			this.semaphore.release();
		}
	}

}
