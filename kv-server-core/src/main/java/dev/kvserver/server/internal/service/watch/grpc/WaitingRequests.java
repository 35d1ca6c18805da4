package dev.kvserver.server.internal.service.watch.grpc;

import dev.kvserver.server.internal.support.memory.RequestMemory;

/**
 * Limits how many of a call's requests can wait for the watch loop. The call stops
 * reading after a few small requests or one large request, and resumes when all of them
 * are handled. Further requests stay in the client, so they do not count toward the
 * memory limit above which the call is evicted. Thread-safe.
 */
final class WaitingRequests {

	private static final int MAX_COUNT = 8;

	private int count;

	private boolean paused;

	/** Counts a received request; returns whether the call may read the next one. */
	synchronized boolean add(int encodedBytes) {
		this.count++;
		this.paused = this.count >= MAX_COUNT || encodedBytes > RequestMemory.SMALL_BYTES;
		return !this.paused;
	}

	/** Removes handled requests; returns whether the call must resume reading. */
	synchronized boolean remove(int handled) {
		this.count -= handled;
		if (!this.paused || this.count > 0) {
			return false;
		}
		this.paused = false;
		return true;
	}

}
