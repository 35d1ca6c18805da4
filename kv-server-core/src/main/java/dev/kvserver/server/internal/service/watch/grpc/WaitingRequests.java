package dev.kvserver.server.internal.service.watch.grpc;

/**
 * Limits how many of a call's requests can wait for the watch loop. The call stops
 * reading when they have reached a size, and resumes when all of them are handled.
 * Further requests stay in the client, so they do not count toward the memory limit above
 * which the call is evicted. Thread-safe.
 */
final class WaitingRequests {

	/** About a hundred ordinary requests, which the loop then handles in one turn. */
	private static final int MAX_BYTES = 32 << 10;

	private int count;

	private long bytes;

	/** Counts a received request; returns whether the call may read the next one. */
	synchronized boolean add(long heapBytes) {
		this.count++;
		this.bytes += heapBytes;
		return this.bytes < MAX_BYTES;
	}

	/** Removes handled requests; returns whether the call must resume reading. */
	synchronized boolean remove(int handled) {
		this.count -= handled;
		if (this.count > 0) {
			return false;
		}
		boolean paused = this.bytes >= MAX_BYTES;
		this.bytes = 0;
		return paused;
	}

}
