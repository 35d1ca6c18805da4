package dev.kvserver.conformance.cluster;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.Stream;

import dev.kvserver.client.KvClient;
import dev.kvserver.client.lease.KvLease;
import dev.kvserver.client.transport.GrpcKvStore;
import dev.kvserver.conformance.process.CommandLine;
import dev.kvserver.conformance.process.OursProcess;
import dev.kvserver.conformance.process.SampleAppProcess;
import dev.kvserver.conformance.process.ServerUnderTest;
import dev.kvserver.testing.Waiting;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * One client keeps 20,000 leases alive on one stream, and must not lose any. That needs
 * an idle machine, so this class is not part of the build. It needs PostgreSQL, and
 * {@code go -C tests/system/kv-conformance/etcd build -o bin/ ./cmd/keepalive}.
 * {@code -Dkv.setup} selects servers by a regular expression.
 */
@Timeout(300)
class ManyLeasesBenchmark {

	private static final Path GO_CLIENT = Path.of(System.getProperty("basedir", "."), "etcd", "bin", "keepalive")
		.toAbsolutePath();

	private static final int LEASES = 20_000;

	private static final int CONCURRENT_GRANTS = 100;

	static Stream<Setup> setups() {
		return Stream.of(Setup.values()).filter((setup) -> setup.name().matches(System.getProperty("kv.setup", ".*")));
	}

	@ParameterizedTest
	@MethodSource("setups")
	void goClientWithShortLeases(Setup setup) {
		setup.run((endpoint) -> runGoClient(endpoint, "10", "15"));
	}

	/**
	 * The renewals begin when all leases have a checkpoint, so each of them waits for the
	 * log. The Go client gives up a lease whose first renewal takes five seconds.
	 */
	@Test
	void goClientWithLongLeasesOnADisk(@TempDir Path directory) {
		try (ServerUnderTest server = new SampleAppProcess("--kv.server.store.data-dir=" + directory)
			.withHeap("256m")) {
			server.start();
			runGoClient(server.host() + ":" + server.port(), "600", "12", "30");
		}
	}

	private static void runGoClient(String endpoint, String... times) {
		List<String> command = new ArrayList<>(List.of(GO_CLIENT.toString(), endpoint, Integer.toString(LEASES)));
		command.addAll(List.of(times));
		CommandLine.run(command, "", 200).expect(0);
	}

	@ParameterizedTest
	@MethodSource("setups")
	void ourClient(Setup setup) {
		setup.run((endpoint) -> {
			try (GrpcKvStore store = GrpcKvStore.builder(List.of(endpoint)).build();
					KvClient client = KvClient.builder(store).build()) {
				List<KvLease> leases = new ArrayList<>();
				while (leases.size() < LEASES) {
					Stream.generate(() -> client.leaseAsync(Duration.ofSeconds(10), (lost) -> {
					})).limit(CONCURRENT_GRANTS).toList().stream().map(CompletableFuture::join).forEach(leases::add);
				}
				Waiting.pause(Duration.ofSeconds(15));
				assertThat(leases.stream().filter(KvLease::isAlive).count()).isEqualTo(LEASES);
			}
		});
	}

	enum Setup {

		MEMORY, DISK, DISK_WITH_INTERCEPTORS, POSTGRES, FOLLOWER, FORWARDER, SPRING;

		void run(Consumer<String> client) {
			if (this == FOLLOWER) {
				try (ProcessCluster<?> cluster = ProcessCluster.ofMembers(3)) {
					cluster.startAll();
					client.accept(cluster.endpoints().get((cluster.leader() + 1) % 3));
				}
				return;
			}
			try (ServerUnderTest server = create()) {
				server.start();
				client.accept(server.host() + ":" + server.port());
			}
		}

		private ServerUnderTest create() {
			Duration progressInterval = Duration.ofMinutes(10);
			if (this == SPRING) {
				return SampleAppProcess.onSpringsServer(progressInterval).withHeap("256m");
			}
			OursProcess server = new OursProcess(this != MEMORY && this != POSTGRES, progressInterval, "simple")
				.withHeap("256m");
			return switch (this) {
				case DISK_WITH_INTERCEPTORS -> server.withInterceptors();
				case POSTGRES -> server.onPostgres();
				case FORWARDER -> server.forwarding();
				default -> server;
			};
		}

	}

}
