package dev.kvserver.client.concurrency;

import java.util.concurrent.CompletableFuture;

import dev.kvserver.api.internal.Checks;
import dev.kvserver.api.internal.Futures;

/**
 * Generates unique numbers by reserving blocks of them from a {@link KvCounter}. No
 * number is returned twice, even across instances or after a crash, unless the counter is
 * decreased or deleted, or expires. Each generator returns increasing numbers. When the
 * process exits, the remaining numbers in the generator's block are never used.
 * Thread-safe.
 */
public final class KvIdGenerator {

	private final KvCounter counter;

	private final int blockSize;

	/** The last number of the current block. Guarded by this. */
	private long last;

	/** How many numbers of the current block are unused. Guarded by this. */
	private int unused;

	/**
	 * The latest reservation of a block, shared by all waiting threads. Guarded by this.
	 */
	private CompletableFuture<Void> reservation = CompletableFuture.completedFuture(null);

	KvIdGenerator(KvCounter counter, int blockSize) {
		Checks.require(blockSize > 0, "blockSize", blockSize, "above 0");
		this.counter = counter;
		this.blockSize = blockSize;
	}

	/**
	 * Returns the next number. If the reserved numbers are used up, this method waits for
	 * a new reservation, which can fail like {@link KvCounter#addAndGet}. It is safe to
	 * call this method again after any failure.
	 * @return the number; the first one of a new counter is 1
	 */
	public long next() {
		while (true) {
			CompletableFuture<Void> reserved;
			synchronized (this) {
				if (this.unused > 0) {
					this.unused--;
					return this.last - this.unused;
				}
				if (this.reservation.isDone()) {
					this.reservation = this.counter.addAndGetAsync(this.blockSize).thenAccept(this::begin);
				}
				reserved = this.reservation.copy();
			}
			Futures.await(reserved);
		}
	}

	private synchronized void begin(long lastOfBlock) {
		this.last = lastOfBlock;
		this.unused = this.blockSize;
	}

}
