package dev.kvserver.client.internal.call;

import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;

import dev.kvserver.client.spi.KvTracer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The outcome of work that has a span. A dependent stage cannot end the span, since the
 * application's stages may run first and take a long time. So the thread that completes
 * this future ends the span first. The stages then run in the context of the caller, so
 * that a chain of calls stays in one trace.
 */
public final class TracedFuture<T extends @Nullable Object> extends CompletableFuture<T> {

	private static final Logger logger = LoggerFactory.getLogger(TracedFuture.class);

	private final KvTracer.Span span;

	private final KvTracer.@Nullable Context caller;

	private final AtomicBoolean ended = new AtomicBoolean();

	public TracedFuture(KvTracer.Span span, KvTracer.@Nullable Context caller) {
		this.span = span;
		this.caller = caller;
	}

	public KvTracer.Span span() {
		return this.span;
	}

	@Override
	public boolean complete(T value) {
		return end(value, null, () -> super.complete(value));
	}

	@Override
	public boolean completeExceptionally(Throwable failure) {
		return end(null, failure, () -> super.completeExceptionally(failure));
	}

	@Override
	public boolean cancel(boolean mayInterruptIfRunning) {
		return end(null, new CancellationException(), () -> super.cancel(mayInterruptIfRunning));
	}

	/** The future is also completed if the tracer fails. */
	private boolean end(@Nullable Object value, @Nullable Throwable failure, Supplier<Boolean> completion) {
		try {
			if (this.ended.compareAndSet(false, true)) {
				this.span.end(value, failure);
			}
		}
		catch (RuntimeException ex) {
			logger.warn("The tracer has failed to end a span", ex);
		}
		return (this.caller != null) ? this.caller.run(completion) : completion.get();
	}

}
