package dev.kvserver.server.internal.replication.log;

import java.util.concurrent.CompletableFuture;

import com.google.protobuf.Message;

/**
 * Completes a future.
 *
 * @param <T> the type of the response
 */
public final class FutureCompletion<T extends Message> implements Completion {

	private final CompletableFuture<T> future = new CompletableFuture<>();

	private final Class<T> type;

	public FutureCompletion(Class<T> type) {
		this.type = type;
	}

	public CompletableFuture<T> future() {
		return this.future;
	}

	@Override
	public void done(Message response) {
		this.future.complete(this.type.cast(response));
	}

	@Override
	public void failed(Throwable failure) {
		this.future.completeExceptionally(failure);
	}

}
