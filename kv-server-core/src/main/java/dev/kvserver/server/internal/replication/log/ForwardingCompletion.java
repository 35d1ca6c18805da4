package dev.kvserver.server.internal.replication.log;

import com.google.protobuf.Message;
import org.jspecify.annotations.Nullable;

import dev.kvserver.server.internal.support.memory.ResponseMemory;

/** Delegates to another completion, and calls a hook when the request completes. */
public abstract class ForwardingCompletion implements Completion {

	private final Completion delegate;

	protected ForwardingCompletion(Completion delegate) {
		this.delegate = delegate;
	}

	/**
	 * Called before the outcome is passed on.
	 * @param response the response, or {@code null} if the request has failed
	 */
	protected abstract void onEnd(@Nullable Message response);

	@Override
	public void done(Message response) {
		onEnd(response);
		this.delegate.done(response);
	}

	@Override
	public void done(Message response, ResponseMemory taken) {
		onEnd(response);
		this.delegate.done(response, taken);
	}

	@Override
	public void failed(Throwable failure) {
		onEnd(null);
		this.delegate.failed(failure);
	}

	@Override
	public ResponseMemory memory() {
		return this.delegate.memory();
	}

	@Override
	public void onAbandoned(Runnable action) {
		this.delegate.onAbandoned(action);
	}

	@Override
	public boolean isAbandoned() {
		return this.delegate.isAbandoned();
	}

}
