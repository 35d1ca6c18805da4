package dev.kvserver.server.tls;

import dev.kvserver.server.failure.TlsException;

/**
 * Provides keys and certificates. Called when a port opens, and each time it reloads
 * them.
 */
@FunctionalInterface
public interface TlsSource {

	/**
	 * Loads the current keys and certificates. Any thread; may block.
	 * @return the material
	 * @throws TlsException if they cannot be used. A port that is open then keeps its
	 * previous ones
	 */
	TlsMaterial load();

}
