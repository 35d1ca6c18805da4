package dev.kvserver.spring.boot.test;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

import dev.kvserver.api.KvException;
import io.grpc.Status;

/**
 * A call that is held before the server processes it, until the test releases it. This
 * does not block a thread. Thread-safe.
 */
public final class HeldCall implements AutoCloseable {

	/** Clients do not retry a call with this status. */
	static final Status ABORTED = Status.FAILED_PRECONDITION
		.withDescription("The server was reset while the test held this call");

	private final KvMethod method;

	private final CompletableFuture<Void> arrived = new CompletableFuture<>();

	private final CompletableFuture<Void> released = new CompletableFuture<>();

	HeldCall(KvMethod method) {
		this.method = method;
	}

	/**
	 * Waits for the call.
	 * @return this
	 * @throws AssertionError if there is no call within 30 seconds
	 */
	public HeldCall awaitArrival() {
		try {
			this.arrived.get(TestKv.TIMEOUT.toSeconds(), TimeUnit.SECONDS);
			return this;
		}
		catch (TimeoutException ex) {
			throw new AssertionError("No call of " + this.method + " within " + TestKv.TIMEOUT, ex);
		}
		catch (InterruptedException ex) {
			Thread.currentThread().interrupt();
			throw new AssertionError("Interrupted while waiting for a call of " + this.method, ex);
		}
		catch (ExecutionException ex) {
			throw new IllegalStateException(ex);
		}
	}

	/**
	 * Releases the call. If it has not arrived yet, it will not be held.
	 */
	public void release() {
		this.released.complete(null);
	}

	/** Releases the call. */
	@Override
	public void close() {
		release();
	}

	/** Called when the call arrives, which is then released after some time. */
	void arrive(VirtualClock clock, Duration time) {
		Runnable unused = clock.schedule(time, this::release);
		arrive();
	}

	/**
	 * Fails the call. A watch is released instead, since it may belong to one of the
	 * application's listeners.
	 */
	void abort() {
		if (this.method == KvMethod.WATCH) {
			release();
		}
		else {
			this.released.completeExceptionally(KvException.of(ABORTED));
		}
	}

	boolean isHeld() {
		return this.arrived.isDone() && !this.released.isDone();
	}

	void arrive() {
		this.arrived.complete(null);
	}

	CompletableFuture<Void> released() {
		return this.released;
	}

}
