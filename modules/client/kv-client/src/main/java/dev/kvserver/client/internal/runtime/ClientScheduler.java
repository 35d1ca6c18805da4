package dev.kvserver.client.internal.runtime;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;

import dev.kvserver.client.internal.call.Backoff;
import dev.kvserver.client.internal.call.KvTimer;
import dev.kvserver.client.internal.call.RequestTimeout;

/**
 * The clock and the threads of a client. The threads end when the client is closed.
 * Thread-safe.
 */
public final class ClientScheduler {

	private final AtomicBoolean closed = new AtomicBoolean();

	private final KvTimer timer;

	private final ListenerExecutor listeners;

	private final RequestTimeout timeouts;

	private final Duration initialBackoff;

	private final Duration maxBackoff;

	public ClientScheduler(KvTimer timer, ListenerExecutor listeners, RequestTimeout timeouts, Duration initialBackoff,
			Duration maxBackoff) {
		this.timer = timer;
		this.listeners = listeners;
		this.timeouts = timeouts;
		this.initialBackoff = initialBackoff;
		this.maxBackoff = maxBackoff;
	}

	/** The clock, which also runs short tasks. It may stand still in a test. */
	public KvTimer timer() {
		return this.timer;
	}

	/** Runs the code of the application, which may block. */
	public ListenerExecutor listeners() {
		return this.listeners;
	}

	public Duration requestTimeout() {
		return this.timeouts.timeout();
	}

	/** Creates the delays for one series of retries. */
	public Backoff newBackoff() {
		return newBackoff(this.maxBackoff);
	}

	/** Like {@link #newBackoff()}, with a different maximum delay. */
	public Backoff newBackoff(Duration max) {
		return new Backoff(this.initialBackoff, max, this.timer.nanoTime());
	}

	public Duration maxBackoff() {
		return this.maxBackoff;
	}

	/** Completes when the client begins to send requests. It never fails. */
	public CompletableFuture<Boolean> started() {
		return this.timeouts.start();
	}

	public boolean isClosed() {
		return this.closed.get();
	}

	/** Throws an {@link IllegalStateException} if the client is closed. */
	public void checkOpen() {
		if (isClosed()) {
			throw new IllegalStateException("The client is closed");
		}
	}

	/**
	 * Marks the client as closed, and returns whether it was open. Requests that were
	 * held back are sent.
	 */
	boolean markClosed() {
		boolean open = !this.closed.getAndSet(true);
		started().complete(true);
		return open;
	}

}
