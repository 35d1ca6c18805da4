package dev.kvserver.spring.boot.test;

import java.util.function.Function;
import java.util.function.Supplier;

import io.grpc.ServerCall.Listener;
import org.jspecify.annotations.Nullable;

import dev.kvserver.server.internal.shared.extension.DeferredListener;

/**
 * The listener of a call that a test holds, or that waits for its request.
 *
 * @param <Q> the type of the request
 */
final class DeferredCallListener<Q> extends DeferredListener<Q> {

	/** Starts the call at its first message. Guarded by this. */
	private @Nullable Function<Q, Listener<Q>> startAtRequest;

	private DeferredCallListener() {
	}

	static <Q> Listener<Q> of(Fault.Hold hold, Supplier<Listener<Q>> start, Supplier<Listener<Q>> abort) {
		DeferredCallListener<Q> listener = new DeferredCallListener<>();
		var unused = hold.released()
			.whenComplete((nothing, aborted) -> listener.start((aborted != null) ? abort : start));
		return listener;
	}

	/** Returns a listener that starts the call when its request has arrived. */
	static <Q> Listener<Q> untilRequest(Function<Q, Listener<Q>> start) {
		DeferredCallListener<Q> listener = new DeferredCallListener<>();
		listener.startAtRequest = start;
		return listener;
	}

	private synchronized void start(Supplier<Listener<Q>> start) {
		begin(start.get());
	}

	@Override
	public synchronized void onMessage(Q message) {
		super.onMessage(message);
		Function<Q, Listener<Q>> start = this.startAtRequest;
		if (start != null) {
			this.startAtRequest = null;
			begin(start.apply(message));
		}
	}

}
