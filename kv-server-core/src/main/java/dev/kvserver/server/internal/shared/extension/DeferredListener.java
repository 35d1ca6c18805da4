package dev.kvserver.server.internal.shared.extension;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.function.Consumer;

import io.grpc.ServerCall;
import org.jspecify.annotations.Nullable;

/**
 * The listener of a call that starts later. Keeps the events of the call until then.
 * Thread-safe.
 *
 * @param <Q> the type of the requests
 */
public class DeferredListener<Q> extends ServerCall.Listener<Q> {

	private final Queue<Consumer<ServerCall.Listener<Q>>> events = new ArrayDeque<>();

	private ServerCall.@Nullable Listener<Q> listener;

	/**
	 * Passes the kept events, and all later ones, to the listener of the started call.
	 */
	public final synchronized void begin(ServerCall.Listener<Q> begun) {
		// In a gateway call, delivering an event can enqueue the next event on the
		// same thread.
		while (!this.events.isEmpty()) {
			this.events.remove().accept(begun);
		}
		this.listener = begun;
	}

	private synchronized void deliver(Consumer<ServerCall.Listener<Q>> event) {
		if (this.listener != null) {
			event.accept(this.listener);
		}
		else {
			this.events.add(event);
		}
	}

	@Override
	public void onMessage(Q message) {
		deliver((begun) -> begun.onMessage(message));
	}

	@Override
	public void onHalfClose() {
		deliver(ServerCall.Listener::onHalfClose);
	}

	@Override
	public void onCancel() {
		deliver(ServerCall.Listener::onCancel);
	}

	@Override
	public void onComplete() {
		deliver(ServerCall.Listener::onComplete);
	}

	@Override
	public void onReady() {
		deliver(ServerCall.Listener::onReady);
	}

}
