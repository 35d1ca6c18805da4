package dev.kvserver.conformance.clients;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

import dev.kvserver.client.KvClient;
import dev.kvserver.client.naming.KvServiceInstance;
import dev.kvserver.client.naming.KvServices;
import dev.kvserver.client.transport.GrpcKvStore;
import dev.kvserver.conformance.process.Candidates;
import dev.kvserver.conformance.process.CommandLine;
import dev.kvserver.conformance.process.EtcdBinary;
import dev.kvserver.conformance.process.EtcdProcess;
import dev.kvserver.conformance.process.LocalServer;
import dev.kvserver.conformance.process.ServerUnderTest;
import dev.kvserver.server.KvServer;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.testing.ChildProcess;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthCheckResponse;
import io.grpc.health.v1.HealthGrpc;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;

/**
 * Services that are registered in one language and resolved in another. The Go program
 * uses etcd's package {@code naming}.
 */
@Tag("real-etcd")
class NamingTests {

	private static final Path GO = Path.of(System.getProperty("basedir", "."), "etcd", "bin", "naming")
		.toAbsolutePath();

	@BeforeEach
	void look() {
		assumeThat(Files.isExecutable(GO)).as("the program is built").isTrue();
	}

	private static ServerUnderTest start(String kind) {
		return kind.equals("etcd") ? EtcdProcess.startFast(EtcdBinary.reference()) : Candidates.start(false);
	}

	private static KvClient client(ServerUnderTest server) {
		GrpcKvStore store = GrpcKvStore.builder(List.of("127.0.0.1:" + server.port())).build();
		return KvClient.builder(store).onClose(store::close).build();
	}

	/** Starts an instance, which has gRPC's health service. */
	private static KvServer instance() {
		return LocalServer.start(KvServerOptions.builder());
	}

	@ParameterizedTest
	@ValueSource(strings = { "ours", "etcd" })
	void javaCallsWhatGoHasRegistered(String kind) {
		try (ServerUnderTest server = start(kind);
				KvClient client = client(server);
				ChildProcess go = CommandLine
					.start(List.of(GO.toString(), "serve", "127.0.0.1:" + server.port(), "orders"))) {
			String address = go.readUntil((line) -> line.startsWith("127.0.0.1:")).get(0);
			KvServices services = new KvServices(client);
			assertThat(services.instances("orders"))
				.containsExactly(KvServiceInstance.of(address).withMetadata(Map.of("language", "go")));
			ManagedChannel channel = ManagedChannelBuilder.forTarget("etcd:///orders")
				.setNameResolverArg(KvServices.NAME_RESOLVER_ARG, services)
				.usePlaintext()
				.build();
			HealthCheckResponse response = HealthGrpc.newBlockingStub(channel)
				.withDeadlineAfter(30, TimeUnit.SECONDS)
				.check(HealthCheckRequest.getDefaultInstance());
			channel.shutdownNow();
			assertThat(response.getStatus()).isEqualTo(HealthCheckResponse.ServingStatus.SERVING);
		}
	}

	@ParameterizedTest
	@ValueSource(strings = { "ours", "etcd" })
	void goCallsWhatJavaHasRegistered(String kind) {
		try (ServerUnderTest server = start(kind);
				KvClient client = client(server);
				KvServer one = instance();
				KvServer two = instance()) {
			KvServices services = new KvServices(client);
			List<String> addresses = List.of("127.0.0.1:" + one.port(), "127.0.0.1:" + two.port());
			addresses
				.forEach((address) -> services.register("orders", KvServiceInstance.of(address)).registered().join());
			ChildProcess.Result result = CommandLine
				.run(List.of(GO.toString(), "call", "127.0.0.1:" + server.port(), "orders", "100"), "");
			assertThat(result.errors()).isEmpty();
			assertThat(result.output().lines()).containsExactlyInAnyOrderElementsOf(addresses);
		}
	}

}
