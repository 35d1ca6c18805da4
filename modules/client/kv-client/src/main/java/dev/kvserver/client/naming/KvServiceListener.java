package dev.kvserver.client.naming;

import java.util.List;

/**
 * Receives the instances of a service, in one call at a time on a thread of the client's
 * listeners. It may block without delaying other listeners.
 */
@FunctionalInterface
public interface KvServiceListener {

	/**
	 * Called with the current instances, and again after each change.
	 * @param instances all instances in the order of their ids. If all of them disappear,
	 * the list is only empty after another time to live, since they may still be
	 * reachable and register again
	 */
	void onInstances(List<KvServiceInstance> instances);

	/**
	 * Called when the watch has ended because the server rejects it, for example since
	 * the user may not read the keys. The listener is not called again.
	 * @param cause the reason
	 */
	default void onFailed(RuntimeException cause) {
	}

}
