package dev.kvserver.server.internal.service.rpc;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The waiting calls, which are ended when the server stops. Thread-safe.
 */
public final class OpenCalls {

	private final Map<Object, Runnable> stops = new ConcurrentHashMap<>();

	private volatile boolean draining;

	/**
	 * Adds a call. The {@code stop} callback may run immediately, and may run more than
	 * once.
	 */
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

	/** Stops all current calls and any call that is added later. */
	public void drain() {
		this.draining = true;
		this.stops.values().forEach(Runnable::run);
	}

}
