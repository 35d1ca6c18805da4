package dev.kvserver.server.internal.engine.serving;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;

import dev.kvserver.server.KvServer;
import dev.kvserver.server.internal.access.ServerInternals;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.server.options.PortOptions;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class PortWarmupTests {

	private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();

	@Test
	void openPortAcknowledgesPing() {
		PortOptions port = PortOptions.builder().addresses(List.of(new InetSocketAddress(LOOPBACK, 0))).build();
		try (KvServer server = KvServer.open(KvServerOptions.builder().port(port).build())) {
			server.listen();
			assertThat(PortWarmup.ping(new InetSocketAddress(LOOPBACK, server.port()), 60_000)).isTrue();
			assertThat(PortWarmup.ping(new InetSocketAddress(server.port()), 60_000)).isTrue();
			assertThat(ServerInternals.of(server).metric("grpc_server_started_total")).isNotNull()
				.satisfies((calls) -> assertThat(calls.samples()).allMatch((sample) -> sample.value() == 0));
		}
	}

	@Test
	void closedPortIsIgnored() throws Exception {
		assertThat(PortWarmup.ping(new InetSocketAddress(LOOPBACK, 1), 60_000)).isFalse();
	}

}
