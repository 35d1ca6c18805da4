package dev.kvserver.spring.boot.internal.connection;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;

import dev.kvserver.server.KvServer;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.server.options.PortOptions;
import dev.kvserver.server.tls.TlsOptions;
import org.jspecify.annotations.Nullable;

/** An external server. */
public final class RemoteServer implements AutoCloseable {

	private final KvServer server;

	public RemoteServer(@Nullable TlsOptions tls) {
		this(tls, 0);
	}

	public RemoteServer(@Nullable TlsOptions tls, int port) {
		this.server = KvServer.open(KvServerOptions.builder()
			.port(PortOptions.builder()
				.addresses(List.of(new InetSocketAddress(InetAddress.getLoopbackAddress(), port)))
				.tls(tls)
				.build())
			.build());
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
