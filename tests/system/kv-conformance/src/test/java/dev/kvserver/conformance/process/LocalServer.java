package dev.kvserver.conformance.process;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;

import dev.kvserver.server.KvServer;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.server.options.PortOptions;

/** Starts this project's server in the JVM of a test. */
public final class LocalServer {

	private LocalServer() {
	}

	/**
	 * Starts a server on a free port of this machine.
	 * @param options all options but those of the port
	 * @return the server, which accepts connections
	 */
	public static KvServer start(KvServerOptions.Builder options) {
		InetSocketAddress address = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
		KvServer server = KvServer
			.open(options.port(PortOptions.builder().addresses(List.of(address)).build()).build());
		server.listen();
		return server;
	}

}
