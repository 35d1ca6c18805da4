package dev.kvserver.spring.boot.server.internal.lifecycle;

import dev.kvserver.server.KvServer;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.spring.boot.server.KvServerFactory;
import dev.kvserver.spring.boot.server.internal.options.PeerSecurity;

/** Opens the server with a factory, and closes it with the same factory. */
public final class ManagedServer implements AutoCloseable {

	private final KvServerFactory factory;

	private final KvServer server;

	public ManagedServer(KvServerFactory factory, KvServerOptions options) {
		this.factory = factory;
		ServerPreloading.await();
		this.server = factory.open(options);
		PeerSecurity.report(this.server);
	}

	/** Returns the open server. */
	public KvServer server() {
		return this.server;
	}

	@Override
	public void close() {
		this.factory.close(this.server);
	}

}
