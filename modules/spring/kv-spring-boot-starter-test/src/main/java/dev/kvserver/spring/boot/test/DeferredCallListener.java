package dev.kvserver.spring.boot.test;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

import io.grpc.ServerCall.Listener;
import org.jspecify.annotations.Nullable;

/**
 * The listener of a call that has not started. Stores events until the call is started.
 *
 * @param <Q> the type of the request
 */
final class DeferredCallListener<Q> extends Listener<Q> {

	/** Guarded by this. */
	private final Queue<Consumer<Listener<Q>>> pending = new ArrayDeque<>();

	/** Guarded by this. */
	private @Nullable Listener<Q> delegate;

	/** Starts the call at its first message. Guarded by this. */
	private @Nullable Function<Q, Listener<Q>> startAtRequest;

	private DeferredCallListener() {
	}

	static <Q> Listener<Q> of(Fault.Hold hold, Supplier<Listener<Q>> start, Supplier<Listener<Q>> abort) {
		DeferredCallListener<Q> listener = new DeferredCallListener<>();
		var unused = hold.released()
			.whenComplete((nothing, aborted) -> listener.begin((aborted != null) ? abort : start));
		return listener;
	}

	/** Returns a listener that starts the call when its request has arrived. */
	static <Q> Listener<Q> untilRequest(Function<Q, Listener<Q>> start) {
		DeferredCallListener<Q> listener = new DeferredCallListener<>();
		listener.startAtRequest = start;
		return listener;
	}

	private synchronized void begin(Supplier<Listener<Q>> start) {
		Listener<Q> started = start.get();
		// In an in-process call, an event can cause the next one on this thread.
		while (!this.pending.isEmpty()) {
			this.pending.remove().accept(started);
		}
		this.delegate = started;
	}

	private synchronized void deliver(Consumer<Listener<Q>> event) {
		if (this.delegate != null) {
			event.accept(this.delegate);
		}
		else {
			this.pending.add(event);
		}
	}

	@Override
	public synchronized void onMessage(Q message) {
		deliver((listener) -> listener.onMessage(message));
		Function<Q, Listener<Q>> start = this.startAtRequest;
		if (start != null) {
			this.startAtRequest = null;
			begin(() -> start.apply(message));
		}
	}

	@Override
	public void onHalfClose() {
		deliver(Listener::onHalfClose);
	}

	@Override
	public void onCancel() {
		deliver(Listener::onCancel);
	}

	@Override
	public void onComplete() {
		deliver(Listener::onComplete);
	}

	@Override
	public void onReady() {
		deliver(Listener::onReady);
	}

}
