package dev.kvserver.server.internal.service.coordination;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The waiting calls, which are ended when the server stops. Thread-safe.
 */
final class OpenCalls {

	private final Set<Runnable> stops = ConcurrentHashMap.newKeySet();

	private volatile boolean draining;

	/** Adds a call. {@code stop} may run immediately, and several times. */
	void add(Runnable stop) {
		this.stops.add(stop);
		if (this.draining) {
			stop.run();
		}
	}

	void remove(Runnable stop) {
		this.stops.remove(stop);
	}

	/** Stops all present and later calls. */
	void drain() {
		this.draining = true;
		this.stops.forEach(Runnable::run);
	}

}
