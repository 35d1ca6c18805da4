package dev.kvserver.server.internal.service.rpc;

import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Supplier;

import com.google.protobuf.Message;
import dev.kvserver.api.EtcdError;
import dev.kvserver.server.internal.replication.log.Completion;
import dev.kvserver.server.internal.support.memory.MemoryAccount;
import dev.kvserver.server.internal.support.memory.MemoryBudget;
import dev.kvserver.server.internal.support.memory.MemoryShortageException;
import dev.kvserver.server.internal.support.memory.ResponseMemory;

/**
 * Delays requests until there is enough memory for their responses. Any thread; no method
 * blocks.
 */
public final class LargeResponses {

	/**
	 * The maximum extra memory that is reserved for a response, because a large value can
	 * leave a heap region partly unused.
	 */
	private static final long MAX_UNUSED_BYTES = 2 << 20;

	/** Provides the memory. */
	private final MemoryBudget budget;

	/** The threads that run reads. */
	private final Executor readers;

	public LargeResponses(MemoryBudget budget, Executor readers) {
		this.budget = budget;
		this.readers = readers;
	}

	/**
	 * Runs a step of a request when there is enough memory for its response.
	 * @param bytes the minimum size of the response, as far as known
	 * @param completion the completion of the request
	 * @param step the step to run; it must use the completion that it receives, which
	 * counts the response's memory
	 * @throws dev.kvserver.api.EtcdException {@code RESPONSE_TOO_LARGE}
	 */
	public void whenFree(long bytes, Completion completion, Consumer<Completion> step) {
		requireFit(bytes);
		if (bytes <= ResponseMemory.FREE_BYTES) {
			step.accept(new CountedCompletion(completion, ResponseMemory.of(this.budget, 0)));
			return;
		}
		long reserved = Math.min(Math.min(MemoryAccount.arrayBytes(bytes), bytes + MAX_UNUSED_BYTES),
				this.budget.maxBytes());
		MemoryBudget.Waiter waiter = this.budget.whenFree(reserved, () -> {
			Completion counted = new CountedCompletion(completion, ResponseMemory.of(this.budget, reserved));
			RequestStep.now(counted, () -> step.accept(counted));
		});
		if (waiter != null) {
			completion.onAbandoned(() -> {
				if (waiter.cancel()) {
					completion.failed(EtcdError.TIMEOUT.exception());
				}
			});
		}
	}

	/**
	 * Responds with data that is in memory anyway, such as roles or members. Encoding
	 * copies the data, so a large response waits for memory. The response is not retained
	 * during the wait, but created again afterwards.
	 * @param completion receives the response, or the exception thrown while creating it
	 * @param response creates the response without blocking; may run more than once
	 */
	public void respond(Completion completion, Supplier<? extends Message> response) {
		RequestStep.now(completion, () -> {
			Message first = response.get();
			if (first.getSerializedSize() <= ResponseMemory.FREE_BYTES) {
				completion.done(first);
				return;
			}
			read(first.getSerializedSize(), completion, (counted) -> {
				Message current = response.get();
				counted.memory().add(current.getSerializedSize());
				counted.done(current);
			});
		});
	}

	/** Throws {@code RESPONSE_TOO_LARGE} for a size that exceeds the whole budget. */
	public void requireFit(long bytes) {
		if (bytes > this.budget.maxBytes()) {
			throw ResponseMemory.tooLarge(bytes, this.budget.maxBytes());
		}
	}

	/** Whether memory is so short that even medium-sized responses have to wait. */
	public boolean isMemoryShort() {
		return this.budget.isUsedUp();
	}

	/**
	 * Runs a read on another thread when there is enough memory for the response. Repeats
	 * the read if it takes more memory than expected.
	 * @param bytes the minimum size of the response, as far as known
	 * @param completion the completion of the request
	 * @param read performs the read and completes the request; may run more than once
	 * @throws dev.kvserver.api.EtcdException {@code RESPONSE_TOO_LARGE}
	 */
	public void read(long bytes, Completion completion, Consumer<Completion> read) {
		whenFree(bytes, completion, (counted) -> RequestStep.unlessAbandoned(this.readers, counted, () -> {
			try {
				read.accept(counted);
			}
			catch (MemoryShortageException ex) {
				counted.memory().release();
				read(ex.wanted(), completion, read);
			}
		}));
	}

}
