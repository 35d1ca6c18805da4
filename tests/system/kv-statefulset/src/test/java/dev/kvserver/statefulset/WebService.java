package dev.kvserver.statefulset;

import java.net.InetAddress;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;

/**
 * The Service in front of the application. A container is an endpoint from its first
 * passed readiness probe until it is stopped, so a later failure of the probe hides no
 * failed request. Thread-safe.
 */
final class WebService {

	static final String NO_ENDPOINTS = "The Service has no endpoints";

	private final List<Endpoint> containers = new CopyOnWriteArrayList<>();

	/** Guarded by this. */
	private int turn;

	void add(Endpoint container) {
		this.containers.removeIf(Endpoint::isStopped);
		this.containers.add(container);
	}

	/**
	 * Removes an endpoint when its request has ended, for which a pod has its preStop
	 * hook.
	 */
	synchronized void drain(Endpoint container) {
		this.containers.remove(container);
	}

	/** Sends a request to the next endpoint. */
	synchronized <T> T route(Function<InetAddress, T> request) {
		List<Endpoint> endpoints = this.containers.stream().filter(Endpoint::hasBeenReady).toList();
		if (endpoints.isEmpty()) {
			throw new IllegalStateException(NO_ENDPOINTS);
		}
		return request.apply(endpoints.get(this.turn++ % endpoints.size()).address());
	}

	/** A container of the application. */
	interface Endpoint {

		InetAddress address();

		boolean hasBeenReady();

		boolean isStopped();

	}

}
