package dev.kvserver.conformance.protocol;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Set;

import dev.kvserver.server.KvServer;
import dev.kvserver.server.extension.KvServerExtensions;
import dev.kvserver.server.internal.shared.tls.SelfSigned;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.server.options.PortOptions;
import dev.kvserver.server.tls.TlsOptions;

/** Starts a server in memory that also has the test service. */
final class ProtocolServer {

	private ProtocolServer() {
	}

	/**
	 * Starts the server.
	 * @param tls whether to use TLS
	 * @param maxStreams the maximum number of concurrent calls per connection, 0 for no
	 * limit
	 */
	static KvServer open(boolean tls, int maxStreams) {
		PortOptions.Builder port = PortOptions.builder()
			.addresses(List.of(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0)))
			.maxConcurrentStreams(maxStreams);
		if (tls) {
			port.tls(TlsOptions.builder(new SelfSigned(null, Set.of("localhost"))).build());
		}
		KvServer server = KvServer.open(KvServerOptions.builder().port(port.build()).build());
		server.listen(KvServerExtensions.builder()
			.services(List.of(InteropService.definition(), InteropLoad.service()))
			.build());
		return server;
	}

}
