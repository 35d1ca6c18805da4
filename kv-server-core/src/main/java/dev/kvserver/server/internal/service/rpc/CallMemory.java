package dev.kvserver.server.internal.service.rpc;

import dev.kvserver.server.internal.support.memory.MemoryBudget;
import dev.kvserver.server.internal.support.memory.RequestMemory;

/**
 * Memory accounting for code that passes a call's messages to other threads. A transport
 * stops counting a call when the call ends or is evicted. Eviction cannot free the
 * messages that other threads still hold at that point, so these messages are counted
 * against a budget. While the budget is used up, further large requests wait.
 * Thread-safe.
 */
public interface CallMemory {

	/**
	 * Calls up to this size are not counted, since the number of threads already limits
	 * their total memory.
	 */
	int SMALL_BYTES = 16 << 10;

	/**
	 * The memory used by the call's metadata. Includes the request if the method takes a
	 * single request.
	 */
	long callBytes();

	/**
	 * The memory of the latest streamed request, or 0 if the method takes only one
	 * request.
	 */
	long messageBytes();

	/**
	 * The budget from which large requests reserve memory before they are delivered.
	 */
	MemoryBudget requests();

	/** The budget from which large responses reserve memory. */
	MemoryBudget responses();

	/**
	 * Called when the service no longer needs the request. Closing the call has the same
	 * effect.
	 */
	void onProcessed();

	/**
	 * Counts the memory of a call that has ended but is still referenced.
	 * @param streamBytes the memory of the call's streamed requests that are still
	 * referenced
	 * @return the memory, which the caller has to release
	 */
	default RequestMemory retain(long streamBytes) {
		RequestMemory memory = new RequestMemory(requests(), callBytes() + streamBytes);
		if (memory.requestBytes() > SMALL_BYTES) {
			memory.take();
		}
		return memory;
	}

}
