package dev.kvserver.client.internal.context;

import java.util.function.Function;

import dev.kvserver.api.KvStore;
import dev.kvserver.client.internal.call.TracedFuture;
import dev.kvserver.client.internal.namespace.NamespacedKvStore;
import dev.kvserver.client.spi.KvTracer;
import dev.kvserver.client.transport.GrpcKvStore;
import io.grpc.Metadata;
import org.jspecify.annotations.Nullable;

/**
 * Decides which work of a client gets a span, and in which trace.
 *
 * @param tracer the tracer
 * @param target the store, without the namespace
 * @param namespace the namespace, empty for none
 * @param startsTraces whether work outside of a trace gets a span
 * @param parent the parent of all spans; {@code null} for the context of the calling
 * thread
 */
public record ClientTracing(KvTracer tracer, KvStore target, String namespace, boolean startsTraces,
		KvTracer.@Nullable Context parent) {

	/** The store for a request with a span. Only external servers receive its headers. */
	KvStore store(Metadata headers) {
		return NamespacedKvStore.of(
				(this.target instanceof GrpcKvStore external) ? external.withTraceHeaders(headers) : this.target,
				this.namespace);
	}

	/** Only continues the trace of the calling thread. */
	ClientTracing background() {
		return new ClientTracing(this.tracer, this.target, this.namespace, false, null);
	}

	/** Only continues the given trace, on any thread. */
	ClientTracing within(KvTracer.Context context) {
		return new ClientTracing(this.tracer, this.target, this.namespace, false, context);
	}

	/**
	 * Starts a span, if the work gets one.
	 * @param <T> the type of the work's result
	 * @param span starts the span
	 * @return the future that ends the span, or {@code null} if there is no span
	 */
	<T extends @Nullable Object> @Nullable TracedFuture<T> start(Function<KvTracer, KvTracer.Span> span) {
		return (this.parent != null) ? this.parent.<@Nullable TracedFuture<T>>run(() -> startHere(span))
				: startHere(span);
	}

	private <T extends @Nullable Object> @Nullable TracedFuture<T> startHere(Function<KvTracer, KvTracer.Span> span) {
		KvTracer.Context caller = this.tracer.current();
		return (caller != null || this.startsTraces) ? new TracedFuture<>(span.apply(this.tracer), caller) : null;
	}

}
