package dev.kvserver.server.internal.support.memory;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

import org.jspecify.annotations.Nullable;

/**
 * The memory of a large request, from its first bytes until its service has responded.
 * The response can come after the client has cancelled the call, since the request may
 * still be in a queue. Thread-safe.
 */
public final class RequestMemory {

	/** Smaller requests are counted with their streams, which needs no shared counter. */
	public static final int SMALL_BYTES = 4 << 10;

	private final MemoryBudget budget;

	private final long requestBytes;

	/* Guarded by this. */
	private long takenBytes;

	private boolean granted;

	private boolean released;

	private MemoryBudget.@Nullable Waiter waiter;

	/** Completed by the release, or else by its timer. See {@link #releaseLater()}. */
	private @Nullable CompletableFuture<@Nullable Void> fallback;

	/** Creates an instance without taking memory. */
	public RequestMemory(MemoryBudget budget, long requestBytes) {
		this.budget = budget;
		this.requestBytes = requestBytes;
	}

	/** The budget that counts the request. */
	public MemoryBudget budget() {
		return this.budget;
	}

	/**
	 * The memory that the request may need. A reservation is capped at the size of the
	 * budget.
	 */
	public long requestBytes() {
		return this.requestBytes;
	}

	/**
	 * Takes the memory, now or when there is enough.
	 * @param later called on any thread once the memory is taken, but only if the request
	 * had to wait
	 * @return whether the memory was taken at once
	 */
	public boolean reserve(Runnable later) {
		long wanted = Math.min(this.requestBytes, this.budget.maxBytes());
		if (this.budget.tryTake(wanted)) {
			grant(wanted);
			return true;
		}
		MemoryBudget.Waiter waiting = this.budget.whenFree(wanted, () -> {
			grant(wanted);
			later.run();
		});
		synchronized (this) {
			this.waiter = this.granted ? null : waiting;
		}
		return false;
	}

	private void grant(long bytes) {
		boolean late;
		synchronized (this) {
			late = this.released;
			this.takenBytes = late ? 0 : bytes;
			this.granted = true;
			this.waiter = null;
		}
		this.budget.release(late ? bytes : 0);
	}

	/** Takes the memory at once, even beyond the budget, unless it was released. */
	public void take() {
		resize(this.requestBytes);
	}

	/** Replaces the reserved size by the real one. */
	public void resize(long bytes) {
		long more;
		synchronized (this) {
			more = this.released ? 0 : bytes - this.takenBytes;
			this.takenBytes += more;
		}
		if (more > 0) {
			this.budget.take(more);
		}
		else {
			this.budget.release(-more);
		}
	}

	/** Releases the memory, or stops waiting for it. Has no effect if called again. */
	public void release() {
		long bytes;
		MemoryBudget.Waiter waiting;
		CompletableFuture<@Nullable Void> timer;
		synchronized (this) {
			this.released = true;
			timer = this.fallback;
			bytes = this.takenBytes;
			waiting = this.waiter;
			this.takenBytes = 0;
			this.waiter = null;
		}
		if (waiting != null) {
			waiting.cancel();
		}
		if (timer != null) {
			timer.complete(null);
		}
		this.budget.release(bytes);
	}

	/**
	 * Releases the memory after a minute, in case an interceptor drops the response. An
	 * earlier release removes the timer.
	 */
	@SuppressWarnings("FutureReturnValueIgnored") // a release does not fail
	public synchronized void releaseLater() {
		if (!this.released) {
			this.fallback = new CompletableFuture<>();
			this.fallback.completeOnTimeout(null, 1, TimeUnit.MINUTES).thenRun(this::release);
		}
	}

}
