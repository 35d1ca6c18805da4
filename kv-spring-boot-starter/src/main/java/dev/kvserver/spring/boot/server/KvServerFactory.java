package dev.kvserver.spring.boot.server;

import dev.kvserver.server.KvServer;
import dev.kvserver.server.options.KvServerOptions;

/**
 * Opens and closes the server and its store. A bean of this type replaces the default,
 * which opens the server when the context starts and closes it with the context. A custom
 * factory can, for example, prepare the data directory, download a snapshot to restore,
 * or share a server between contexts.
 * <p>
 * To choose where the data is kept, define a {@code StoreOptions} bean instead.
 */
@FunctionalInterface
public interface KvServerFactory {

	/**
	 * Opens the server. Called once, while beans are created.
	 * @param options the final options
	 * @return the server, open and not listening
	 */
	KvServer open(KvServerOptions options);

	/**
	 * Closes a server that was opened by this factory. Called after the beans that use it
	 * were destroyed.
	 * @param server the server, no longer listening
	 */
	default void close(KvServer server) {
		server.close();
	}

}
