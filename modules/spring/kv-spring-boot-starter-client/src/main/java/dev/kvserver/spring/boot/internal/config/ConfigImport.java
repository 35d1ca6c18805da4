package dev.kvserver.spring.boot.internal.config;

import java.util.List;

/**
 * The view of the configuration import that the Actuator, the console and the test
 * support use. This bean exists if the application has {@code kv-spring-config}.
 * Thread-safe.
 */
public interface ConfigImport {

	/** Returns the prefix of the imported keys, without the namespace of the client. */
	String prefix();

	/** Returns the format of the imported keys, such as {@code key-value}. */
	String format();

	/**
	 * The configuration in the store that the application does not use. Does not block.
	 * @return the rejected keys and properties, empty without an import
	 */
	List<KvConfigRefusal> refusals();

	/**
	 * Loads the store's current values into the environment, even if the application
	 * fails to apply them, and waits until the application has been refreshed. Does
	 * nothing unless changes are watched. Must not be called from a change listener.
	 */
	void reset();

}
