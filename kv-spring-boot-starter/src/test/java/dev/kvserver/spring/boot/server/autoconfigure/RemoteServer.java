package dev.kvserver.spring.boot.server.autoconfigure;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;

import dev.kvserver.server.KvServer;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.server.options.PortOptions;

/** A server that is not part of the application. */
public final class RemoteServer implements AutoCloseable {

	private final KvServer server = KvServer.open(KvServerOptions.builder()
		.port(PortOptions.builder()
			.addresses(List.of(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0)))
			.build())
		.build());

	public RemoteServer() {
		this.server.listen();
	}

	public KvServer server() {
		return this.server;
	}

	public String endpoint() {
		return "localhost:" + this.server.port();
	}

	@Override
	public void close() {
		this.server.close();
	}

}
