package dev.kvserver.client;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.function.UnaryOperator;

import dev.kvserver.client.transport.GrpcKvStore;
import dev.kvserver.client.transport.GrpcKvStoreBuilder;
import dev.kvserver.server.KvServer;
import dev.kvserver.server.options.AuthOptions;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.server.options.PortOptions;

/** A server in memory on a free port. */
public final class TestServer implements AutoCloseable {

	private final KvServer server;

	public TestServer() {
		this((options) -> options);
	}

	public TestServer(UnaryOperator<KvServerOptions.Builder> options) {
		this(options, 0);
	}

	public TestServer(UnaryOperator<KvServerOptions.Builder> options, int port) {
		InetSocketAddress address = new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
		KvServerOptions.Builder builder = KvServerOptions.builder()
			.auth(AuthOptions.builder().bcryptCost(4).build())
			.port(PortOptions.builder().addresses(List.of(address)).build());
		this.server = KvServer.open(options.apply(builder).build());
		this.server.listen();
	}

	public KvServer server() {
		return this.server;
	}

	public String endpoint() {
		return "127.0.0.1:" + this.server.port();
	}

	public GrpcKvStoreBuilder grpc() {
		return GrpcKvStore.builder(List.of(endpoint()));
	}

	/** A client over the network that closes its connections. */
	public KvClient client() {
		return client((builder) -> builder);
	}

	public KvClient client(UnaryOperator<KvClientBuilder> settings) {
		GrpcKvStore store = grpc().build();
		return settings.apply(KvClient.builder(store).onClose(store::close)).build();
	}

	@Override
	public void close() {
		this.server.close();
	}

}
