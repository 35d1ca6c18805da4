package dev.kvserver.spring.config.internal;

import dev.kvserver.spring.config.KvConfigChangedEvent;

/**
 * Called when imported configuration has changed in the store. The default updates the
 * environment and publishes a {@link KvConfigChangedEvent}. A bean of this type replaces
 * it, for example to refresh the whole application.
 */
@FunctionalInterface
public interface KvConfigRefresher {

	/**
	 * Reloads the configuration. Called by a single thread, once for all changes within
	 * {@code kv.config.settle-time}; may block. If it throws an exception, the change is
	 * undone, and the method is called again to apply the previous values.
	 */
	void refresh();

}
