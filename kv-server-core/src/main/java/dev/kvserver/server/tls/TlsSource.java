package dev.kvserver.server.tls;

import dev.kvserver.server.failure.TlsException;

/**
 * Provides keys and certificates. Called when a port opens, and each time it reloads
 * them.
 */
@FunctionalInterface
public interface TlsSource {

	/**
	 * Loads the current keys and certificates. Can be called from any thread, and may
	 * block.
	 * @return the material
	 * @throws TlsException if the keys or certificates cannot be used, in which case an
	 * open port keeps its previous ones
	 */
	TlsMaterial load();

}
