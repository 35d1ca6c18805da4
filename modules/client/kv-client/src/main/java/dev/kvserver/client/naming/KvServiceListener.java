package dev.kvserver.client.naming;

import java.util.List;

/**
 * Receives the instances of a service, one call at a time, on one of the client's
 * listener threads. A listener may block without delaying other listeners.
 */
@FunctionalInterface
public interface KvServiceListener {

	/**
	 * Called with the current instances, and again after each change.
	 * @param instances all instances in the order of their ids. If all instances
	 * disappear, the empty list is delivered only after the time to live has passed. The
	 * instances may still be reachable, and may register again in that time
	 */
	void onInstances(List<KvServiceInstance> instances);

	/**
	 * Called when the server has rejected the watch. This happens, for example, if the
	 * user is not allowed to read the keys. The listener is not called again.
	 * @param cause the reason
	 */
	default void onFailed(RuntimeException cause) {
	}

}
