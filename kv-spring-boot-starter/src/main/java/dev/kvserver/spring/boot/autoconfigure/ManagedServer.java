package dev.kvserver.spring.boot.autoconfigure;

import dev.kvserver.server.KvServer;
import dev.kvserver.server.options.KvServerOptions;

/** Opens the server with a factory, and closes it with the same factory. */
final class ManagedServer implements AutoCloseable {

	private final KvServerFactory factory;

	private final KvServer server;

	ManagedServer(KvServerFactory factory, KvServerOptions options) {
		this.factory = factory;
		ServerPreloading.await();
		this.server = factory.open(options);
		PeerSecurity.report(this.server);
	}

	KvServer server() {
		return this.server;
	}

	@Override
	public void close() {
		this.factory.close(this.server);
	}

}
