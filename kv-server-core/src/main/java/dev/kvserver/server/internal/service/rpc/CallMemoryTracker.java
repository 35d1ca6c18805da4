package dev.kvserver.server.internal.service.rpc;

import dev.kvserver.server.internal.support.memory.MemoryAccount;
import io.grpc.Context;

/**
 * Counts the memory that a call uses, for example for a response that has not been sent
 * yet. The tracker is passed in the call's gRPC context, since services only see gRPC's
 * own types.
 */
public interface CallMemoryTracker extends ResponseHolder {

	/** The tracker of the current call, or {@code null} if its transport has none. */
	Context.Key<CallMemoryTracker> CURRENT = Context.key("dev.kvserver.server.internal.service.rpc.CallMemoryTracker");

	/** The account for memory that is retained until the call ends. Any thread. */
	MemoryAccount account();

	/** Counts the messages that are handed to other threads. Any thread. */
	CallMemory memory();

	/**
	 * Whether this is a streaming call that has sent nearly all of its queued responses.
	 * Any thread.
	 */
	default boolean isDrained() {
		return false;
	}

}
