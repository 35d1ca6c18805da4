package dev.kvserver.client.internal.runtime;

import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

import io.grpc.Context;
import org.jspecify.annotations.Nullable;

import dev.kvserver.client.internal.call.TracedFuture;
import dev.kvserver.client.lease.KvOwnership;
import dev.kvserver.client.spi.KvTracer;
import dev.kvserver.client.watch.KvWatchListener;

/** Decides which work of a client gets a span. Thread-safe. */
public final class ClientTracing {

	private final @Nullable KvTracer tracer;

	private final boolean startsTraces;

	public ClientTracing(@Nullable KvTracer tracer) {
		this(tracer, true);
	}

	private ClientTracing(@Nullable KvTracer tracer, boolean startsTraces) {
		this.tracer = tracer;
		this.startsTraces = startsTraces;
	}

	/** Returns {@code null} if the client is not traced. */
	public @Nullable KvTracer tracer() {
		return this.tracer;
	}

	/** Returns the trace of the calling thread, or {@code null} if it has none. */
	public KvTracer.@Nullable Context current() {
		return (this.tracer != null) ? this.tracer.current() : null;
	}

	/**
	 * The tracing of background work, such as polling. Its requests only have spans if
	 * the calling thread is in a trace, and its listeners have none.
	 */
	public ClientTracing background() {
		return new ClientTracing(this.tracer, false);
	}

	/**
	 * Wraps a listener so that each call gets a span, unless this tracing is for
	 * background work.
	 */
	public KvWatchListener traced(KvWatchListener listener) {
		return (this.tracer != null && this.startsTraces) ? new TracedListener(this.tracer, listener) : listener;
	}

	/** Begins to wait for a lock or a leadership. The future ends the span, if any. */
	public CompletableFuture<KvOwnership> beginWait(String name, boolean leadership) {
		TracedFuture<KvOwnership> traced = start((spans) -> spans.lock(name, leadership));
		return (traced != null) ? traced : new CompletableFuture<>();
	}

	/**
	 * Starts a span, if the work gets one.
	 * @return the future that ends the span, or {@code null} if there is no span
	 */
	<T extends @Nullable Object> @Nullable TracedFuture<T> start(Function<KvTracer, KvTracer.Span> span) {
		KvTracer.Context caller = current();
		return (this.tracer != null && (caller != null || this.startsTraces))
				? new TracedFuture<>(span.apply(this.tracer), caller) : null;
	}

}
