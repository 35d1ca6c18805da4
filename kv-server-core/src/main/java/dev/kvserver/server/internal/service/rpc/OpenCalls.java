package dev.kvserver.server.internal.service.rpc;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The waiting calls, which are ended when the server stops. Thread-safe.
 */
public final class OpenCalls {

	private final Map<Object, Runnable> stops = new ConcurrentHashMap<>();

	private volatile boolean draining;

	/** Adds a call. {@code stop} may run immediately, and several times. */
	public void add(Object call, Runnable stop) {
		this.stops.put(call, stop);
		if (this.draining) {
			stop.run();
		}
	}

	public void remove(Object call) {
		this.stops.remove(call);
	}

	public int size() {
		return this.stops.size();
	}

	/** Stops all present and later calls. */
	public void drain() {
		this.draining = true;
		this.stops.values().forEach(Runnable::run);
	}

}
