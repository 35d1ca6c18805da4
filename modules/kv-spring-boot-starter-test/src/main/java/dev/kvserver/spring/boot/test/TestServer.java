package dev.kvserver.spring.boot.test;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.function.Consumer;

import dev.kvserver.api.Clock;
import dev.kvserver.client.KvClient;
import dev.kvserver.client.KvClientBuilder;
import dev.kvserver.server.KvServer;
import dev.kvserver.server.extension.KvServerExtensions;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.server.options.PortOptions;
import dev.kvserver.spring.boot.internal.support.GeneratedSecrets;
import dev.kvserver.spring.boot.server.internal.testing.ApplicationRecovery;
import dev.kvserver.spring.boot.test.AutoConfigureTestKv.ClockType;
import dev.kvserver.spring.boot.test.AutoConfigureTestKv.Namespace;
import dev.kvserver.spring.boot.test.AutoConfigureTestKv.Transport;

/**
 * A server for tests without Spring.
 *
 * @param server the server
 * @param kv the controls of the server
 * @param client a client of the same store
 */
record TestServer(KvServer server, TestKv kv, KvClient client) implements AutoCloseable {

	static TestServer open(Transport transport, ClockType clockType, Namespace namespace,
			Consumer<KvServerOptions.Builder> customizer) {
		Clock clock = (clockType == ClockType.VIRTUAL) ? new VirtualClock() : Clock.system();
		KvServerOptions.Builder builder = KvServerOptions.builder()
			.clock(clock)
			.port(PortOptions.builder()
				.addresses(List.of(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0)))
				.eventLoopThreads(1)
				.build());
		customizer.accept(builder);
		KvServerOptions options = builder.build();
		KvServer server = KvServer.open(options);
		try {
			TestKv kv = new TestKv(server, options.clock(), namespace);
			if (transport == Transport.RANDOM_PORT) {
				server.listen(KvServerExtensions.builder().interceptors(List.of(kv.interceptor())).build());
			}
			return new TestServer(server, kv, client(kv));
		}
		catch (RuntimeException ex) {
			server.close();
			throw ex;
		}
	}

	private static KvClient client(TestKv kv) {
		KvClientBuilder builder = KvClient.builder(kv.store()).secrets(() -> List.of(GeneratedSecrets.ofProcess()));
		kv.clients().setThreads(builder);
		kv.clients().setTime(builder);
		KvClient client = builder.build();
		ApplicationRecovery recovery = new ApplicationRecovery();
		recovery.add(client);
		kv.setRecovery(recovery);
		return client;
	}

	@Override
	public void close() {
		this.client.close();
		this.server.close();
	}

}
