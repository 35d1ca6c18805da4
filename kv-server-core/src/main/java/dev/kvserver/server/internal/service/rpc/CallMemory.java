package dev.kvserver.server.internal.service.rpc;

import dev.kvserver.server.internal.support.memory.MemoryBudget;
import dev.kvserver.server.internal.support.memory.RequestMemory;

/**
 * The memory of a call, for code that passes its messages to other threads. A transport
 * stops counting a call when it ends, also by eviction. What such code still has at that
 * time can no longer be evicted, so it is counted in a budget that holds back further
 * large requests. Thread-safe.
 */
public interface CallMemory {

	/**
	 * Smaller calls are not counted; the number of threads bounds their memory.
	 */
	int SMALL_BYTES = 16 << 10;

	/** The memory of the metadata, and of the request if the method has a single one. */
	long callBytes();

	/** The memory of the last request of a stream, 0 if the method has a single one. */
	long messageBytes();

	/**
	 * The budget from which large requests reserve memory before they are delivered.
	 */
	MemoryBudget requests();

	/** The budget for which large responses wait. */
	MemoryBudget responses();

	/**
	 * Called when the service no longer needs the request. Closing the call implies it.
	 */
	void onProcessed();

	/**
	 * Counts the memory of a call that has ended but is still referenced.
	 * @param streamBytes the memory of the requests of its stream that still exist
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
