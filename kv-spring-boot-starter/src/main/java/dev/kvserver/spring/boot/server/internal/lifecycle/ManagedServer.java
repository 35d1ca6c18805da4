package dev.kvserver.spring.boot.server.internal.lifecycle;

import dev.kvserver.server.KvServer;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.server.report.KvServerStatus;
import dev.kvserver.spring.boot.server.KvServerFactory;
import dev.kvserver.spring.boot.server.internal.options.ServerOptionsMapper;
import org.jspecify.annotations.Nullable;

/**
 * Opens the server with a factory, and closes it with the same factory. Both the
 * application context and the configuration import open the server through this class.
 */
public final class ManagedServer implements AutoCloseable {

	/** Opens the server unless the application has a factory of its own. */
	public static final KvServerFactory DEFAULT_FACTORY = KvServer::open;

	private final KvServerFactory factory;

	private final KvServer server;

	public ManagedServer(KvServerFactory factory, KvServerOptions options) {
		this.factory = factory;
		ServerPreloading.await();
		this.server = factory.open(ServerOptionsMapper.checkMemory(options));
	}

	public KvServer server() {
		return this.server;
	}

	/**
	 * Returns the status of a server, or {@code null} if it is closed, is being reopened
	 * or is not a member.
	 */
	public static @Nullable KvServerStatus statusOf(KvServer server) {
		try {
			return server.status();
		}
		catch (IllegalStateException ex) {
			return null;
		}
	}

	@Override
	public void close() {
		this.factory.close(this.server);
	}

}
