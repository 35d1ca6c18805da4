package dev.kvserver.server.internal.service.rpc;

import dev.kvserver.server.internal.support.memory.MemoryAccount;
import dev.kvserver.server.internal.support.memory.ResponseMemory;
import io.grpc.Context;

/**
 * Counts the memory of a call, such as that of a response until it has been sent. It is
 * part of the gRPC context of the call, since services only have gRPC's types.
 */
public interface CallMemoryTracker {

	/** The tracker of the current call, or {@code null} if its transport has none. */
	Context.Key<CallMemoryTracker> CURRENT = Context.key("dev.kvserver.server.internal.service.rpc.CallMemoryTracker");

	/**
	 * Takes over the memory before the response is sent. Any thread.
	 * @param taken the memory, which this tracker releases
	 */
	void hold(ResponseMemory taken);

	/** Counts what is kept for the call until it ends. Any thread. */
	MemoryAccount account();

	/** Counts messages that other threads have. Any thread. */
	CallMemory memory();

	/**
	 * Whether the call streams its responses, and nearly all of them were sent. Any
	 * thread.
	 */
	default boolean isDrained() {
		return false;
	}

}
