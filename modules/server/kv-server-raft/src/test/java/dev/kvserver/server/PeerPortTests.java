package dev.kvserver.server;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;

import dev.kvserver.raft.internal.port.PeerPort;
import dev.kvserver.server.internal.access.ServerInternals;
import dev.kvserver.server.internal.shared.options.MemoryPlan;
import dev.kvserver.server.internal.shared.tls.SelfSigned;
import dev.kvserver.server.internal.transport.port.GrpcHealth;
import dev.kvserver.server.options.ClusterOptions;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.server.options.PortOptions;
import dev.kvserver.server.tls.TlsMaterial;
import dev.kvserver.server.tls.TlsOptions;
import dev.kvserver.server.tls.TlsSource;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.netty.NettyChannelBuilder;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/**
 * The port for other members. The responses are those of etcd 3.7.3 to clients that are
 * not members.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class PeerPortTests {

	private static final PortOptions PORT = Loopback.port().build();

	private static final String CLUSTER = "cdf818194e3a8c32";

	private final KvServer server = KvServer.open(KvServerOptions.builder()
		.port(PORT)
		.version("3.7.3")
		.advertisedUrls(List.of("http://127.0.0.1:2379"))
		.cluster(ClusterOptions.builder()
			.peerUrls(List.of("http://localhost:2380"))
			.token("etcd-cluster")
			.port(PORT)
			.build())
		.build());

	private final HttpClient client = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

	@AfterAll
	void close() {
		this.server.close();
	}

	private HttpResponse<String> send(String method, String path, @Nullable String version, @Nullable String cluster)
			throws IOException, InterruptedException {
		int port = ((InetSocketAddress) this.server.peerAddresses().get(0)).getPort();
		HttpRequest.Builder request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path))
			.method(method, BodyPublishers.ofString(method.equals("POST") ? "\b\u0001" : ""));
		if (version != null) {
			request.header("X-Server-Version", "3.7.0").header("X-Min-Cluster-Version", version);
		}
		if (cluster != null) {
			request.header("X-Etcd-Cluster-ID", cluster);
		}
		return this.client.send(request.build(), BodyHandlers.ofString());
	}

	@Test
	void certificatesAreReloadedFromTheReplacedOptions() {
		AtomicInteger loads = new AtomicInteger();
		try (KvServer secure = KvServer.open(options(new CountedSource(new AtomicInteger())))) {
			ServerInternals.of(secure).replaceOptions(options(new CountedSource(loads)));
			secure.reloadTls();
		}
		assertThat(loads).hasValue(1);
	}

	private static KvServerOptions options(TlsSource source) {
		PortOptions peers = Loopback.port().tls(TlsOptions.builder(source).build()).build();
		return KvServerOptions.builder()
			.port(PORT)
			.cluster(ClusterOptions.builder()
				.peerUrls(List.of("http://localhost:2380"))
				.token("etcd-cluster")
				.port(peers)
				.build())
			.build();
	}

	@ParameterizedTest
	@CsvSource(delimiter = '|', textBlock = """
			GET|/version|200|{"etcdserver":"3.7.3","etcdcluster":"3.7.0","storage":"3.7.0"}
			POST|/version|405|Method Not Allowed
			POST|/members|405|Method Not Allowed
			GET|/members/|404|404 page not found
			GET|/metrics|404|404 page not found
			GET|/health|404|404 page not found
			POST|/v3/kv/range|404|404 page not found
			OPTIONS|/x|404|404 page not found
			GET|/leases|405|Method Not Allowed
			POST|/leases|404|lease not found
			POST|/leases/internal|404|lease not found
			POST|/leases/x|404|404 page not found
			GET|/raft|405|Method Not Allowed
			POST|/raft/|404|404 page not found
			GET|/raft/snapshot|405|Method Not Allowed
			POST|/raft/stream/message/1|405|Method Not Allowed
			GET|/raft/stream|307|<a href="/raft/stream/">Temporary Redirect</a>.
			""")
	void responsesToOtherClientsAreThoseOfEtcd(String method, String path, int status, String body)
			throws IOException, InterruptedException {
		HttpResponse<String> response = send(method, path, null, null);
		assertThat(response.statusCode()).isEqualTo(status);
		assertThat(response.body().strip()).isEqualTo(body);
	}

	@ParameterizedTest
	@CsvSource(delimiter = '|', textBlock = """
			POST|/raft|||412|incompatible version
			POST|/raft|3.8.0|cdf818194e3a8c32|412|incompatible version
			POST|/raft|3.0.0||412|cluster ID mismatch
			POST|/raft|3.0.0|cdf818194e3a8c32|500|error processing raft message
			POST|/raft/snapshot|3.0.0|1|412|cluster ID mismatch
			GET|/raft/stream/message/1|||412|incompatible version
			GET|/raft/stream/message/1|3.0.0|1|412|cluster ID mismatch
			GET|/raft/stream/message/1|3.0.0|cdf818194e3a8c32|404|error sender not found
			GET|/raft/stream/msgappv2/x|3.0.0|cdf818194e3a8c32|404|invalid from
			GET|/raft/stream/other/1|3.0.0|cdf818194e3a8c32|404|invalid path
			""")
	void raftMessagesOfEtcdAreRejected(String method, String path, @Nullable String version, @Nullable String cluster,
			int status, String body) throws IOException, InterruptedException {
		HttpResponse<String> response = send(method, path, version, cluster);
		assertThat(response.statusCode()).isEqualTo(status);
		assertThat(response.body()).isEqualTo(body + "\n");
		assertThat(response.headers().firstValue("X-Etcd-Cluster-Id")).hasValue(CLUSTER);
		assertThat(response.headers().firstValue("X-Server-Version").isPresent()).isEqualTo(path.contains("stream"));
	}

	@Test
	void membersAreListed() throws IOException, InterruptedException {
		HttpResponse<String> response = send("GET", "/members", null, null);
		assertThat(response.headers().firstValue("X-Etcd-Cluster-Id")).hasValue(CLUSTER);
		assertThat(response.body())
			.isEqualTo("[{\"id\":10276657743932975437,\"peerURLs\":[\"http://localhost:2380\"],\"name\":\"default\","
					+ "\"clientURLs\":[\"http://127.0.0.1:2379\"]}]\n");
		assertThat(send("GET", "/raft/probing", null, null).body()).startsWith("{\"OK\":true,\"Now\":\"20");
	}

	@Test
	void portIsNotOpenedWithoutAnAddress() {
		try (KvServer alone = KvServer.open(KvServerOptions.builder().port(PORT).build())) {
			assertThatExceptionOfType(IllegalStateException.class).isThrownBy(alone::peerAddresses);
		}
	}

	@Test
	void callsFailUntilServicesAreAdded() {
		try (PeerPort port = PeerPort.open(PORT,
				MemoryPlan.of(KvServerOptions.builder()
					.cluster(ClusterOptions.builder()
						.peerUrls(ClusterOptions.DEFAULTS.peerUrls())
						.token("test")
						.port(PORT)
						.build())
					.build()))) {
			InetSocketAddress address = (InetSocketAddress) port.port().addresses().get(0);
			ManagedChannel channel = NettyChannelBuilder.forAddress(address).usePlaintext().build();
			HealthGrpc.HealthBlockingStub stub = HealthGrpc.newBlockingStub(channel);
			assertThatExceptionOfType(StatusRuntimeException.class)
				.isThrownBy(() -> stub.check(HealthCheckRequest.getDefaultInstance()))
				.satisfies((ex) -> assertThat(ex.getStatus().getCode()).isEqualTo(Status.Code.UNAVAILABLE));
			port.serve(() -> null, List.of(new GrpcHealth(() -> false).bindService()));
			assertThat(stub.check(HealthCheckRequest.getDefaultInstance()).getStatusValue()).isEqualTo(1);
			channel.shutdownNow();
		}
	}

	/** Equal to all others, like SSL bundles with the same name. */
	private record CountedSource(AtomicInteger loads) implements TlsSource {

		@Override
		public TlsMaterial load() {
			this.loads.incrementAndGet();
			return new SelfSigned(null, Set.of("localhost")).load();
		}

		@Override
		public boolean equals(@Nullable Object other) {
			return other instanceof CountedSource;
		}

		@Override
		public int hashCode() {
			return 1;
		}

	}

}
