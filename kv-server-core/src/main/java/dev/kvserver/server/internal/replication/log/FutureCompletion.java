package dev.kvserver.server.internal.replication.log;

import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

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

	/** Makes a call, and returns its outcome as a future. */
	public static <T extends Message> CompletableFuture<T> of(Class<T> type, Consumer<Completion> call) {
		FutureCompletion<T> completion = new FutureCompletion<>(type);
		call.accept(completion);
		return completion.future;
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
