package dev.kvserver.server.internal.replication.log;

import java.util.function.Consumer;

import com.google.protobuf.Message;
import dev.kvserver.server.internal.support.memory.ResponseMemory;

/**
 * Receives the outcome of a proposal. The outcome is delivered exactly once, normally on
 * the apply thread. If the proposal is rejected immediately, the outcome is delivered on
 * the proposing thread. The methods must not block.
 */
public interface Completion {

	/**
	 * Creates a completion for a response that is always small.
	 * @param done called by {@link #done(Message)}
	 * @param failed called by {@link #failed}
	 * @return the completion
	 */
	static Completion of(Consumer<Message> done, Consumer<Throwable> failed) {
		return new Completion() {

			@Override
			public void done(Message response) {
				done.accept(response);
			}

			@Override
			public void failed(Throwable failure) {
				failed.accept(failure);
			}

		};
	}

	/**
	 * Called when the request has been applied and its changes are durable and readable.
	 * @param response the complete response, including its header
	 */
	void done(Message response);

	/**
	 * The request was rejected, or its outcome is unknown.
	 * @param failure an {@code EtcdException} if the client gets etcd's error; anything
	 * else is an internal failure
	 */
	void failed(Throwable failure);

	/**
	 * The request was applied, as in {@link #done(Message)}, and memory is reserved for
	 * the response. The memory must be released when the response is no longer needed.
	 * @param response the complete response, including its header
	 * @param taken the reserved memory, which the receiver must release
	 */
	default void done(Message response, ResponseMemory taken) {
		try {
			done(response);
		}
		finally {
			taken.release();
		}
	}

	/**
	 * Returns the memory for the response. The memory is reserved while the response is
	 * being built.
	 * @return the memory; unlimited if the response is always small
	 */
	default ResponseMemory memory() {
		return ResponseMemory.uncounted(Long.MAX_VALUE);
	}

	/**
	 * Registers an action to run if the caller stops waiting.
	 * @param action called at most once, on any thread, possibly even after the outcome
	 * was delivered; must not block
	 */
	default void onAbandoned(Runnable action) {
		// By default, the caller never stops waiting.
	}

	/** Whether the caller has stopped waiting, in which case a read can be skipped. */
	default boolean isAbandoned() {
		return false;
	}

}
