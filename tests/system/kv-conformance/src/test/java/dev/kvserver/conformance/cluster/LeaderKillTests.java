package dev.kvserver.conformance.cluster;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.IntConsumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import dev.kvserver.api.KvException;
import dev.kvserver.client.KvClient;
import dev.kvserver.client.KvClientBuilder;
import dev.kvserver.client.transport.GrpcKvStore;
import dev.kvserver.conformance.process.CommandProcess;
import dev.kvserver.conformance.process.EtcdProcess;
import dev.kvserver.server.KvServer;
import dev.kvserver.server.options.AutopilotOptions;
import dev.kvserver.server.options.ClusterOptions;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.server.options.PeerOptions;
import dev.kvserver.server.options.PortOptions;
import dev.kvserver.testing.Ports;

import static dev.kvserver.testing.Waiting.await;

/**
 * The {@link FailoverLoad} notices nothing but a wait when the process of the leader is
 * killed. {@code -Dkv.failover.kills} sets how often that happens, and
 * {@code -Dkv.failover.timeout} the timeout of the clients in seconds.
 */
@Tag("stress")
class LeaderKillTests {

	private static final Logger LOGGER = LoggerFactory.getLogger(LeaderKillTests.class);

	private static final int KILLS = Integer.getInteger("kv.failover.kills", 2);

	/** A machine that runs other tests beside this load can stall for seconds. */
	private static final Duration TIMEOUT = Duration.ofSeconds(Integer.getInteger("kv.failover.timeout", 30));

	private final String network = Ports.reserveNetwork();

	@TempDir
	private Path directory;

	@Test
	void clientsOfAClusterAndOfAForwardingReplica() {
		String replicas = IntStream.range(0, 4)
			.mapToObj((i) -> host(i) + "=" + peerUrl(i))
			.collect(Collectors.joining(","));
		try (ProcessCluster<CommandProcess> cluster = new ProcessCluster<>(3,
				(i) -> new CommandProcess(host(i), List.of("--autopilot", "--cluster-size=3",
						"--initial-cluster=" + replicas, "--initial-advertise-peer-urls=" + peerUrl(i))))) {
			cluster.startAll();
			try (KvServer replica = forwardingReplica()) {
				replica.listen();
				List<String> endpoints = cluster.endpoints();
				killLeaders(cluster, cluster::kill, true, List.of(external(endpoints), external(endpoints),
						client(KvClient.builder(replica.store())), external(List.of("127.0.0.1:" + replica.port()))));
			}
		}
	}

	@Test
	void clientsOfInstancesThatShareADatabase() {
		try (ProxiedPostgres database = new ProxiedPostgres(0);
				ProcessCluster<CommandProcess> cluster = new ProcessCluster<>(3, database::newInstance)) {
			cluster.startAll();
			List<String> endpoints = cluster.endpoints();
			IntConsumer kill = (leader) -> {
				database.proxy(cluster.others(leader).get(0)).cut();
				cluster.kill(leader);
			};
			killLeaders(cluster, kill, true, Stream.generate(() -> external(endpoints)).limit(4).toList());
		}
	}

	@Test
	void clientsOfAnEtcd() {
		try (ProcessCluster<EtcdProcess> cluster = ProcessCluster.ofEtcd(3)) {
			cluster.startAll();
			List<String> endpoints = cluster.endpoints();
			killLeaders(cluster, cluster::kill, false, Stream.generate(() -> external(endpoints)).limit(4).toList());
		}
	}

	private static void killLeaders(ProcessCluster<?> cluster, IntConsumer kill, boolean receipts,
			List<KvClient> clients) {
		try {
			clients.forEach((client) -> await("a client").ignoreExceptionsInstanceOf(KvException.class)
				.until(() -> client.put("ready", "") > 0));
			try (FailoverLoad load = new FailoverLoad(clients, receipts)) {
				for (int i = 0; i < KILLS; i++) {
					killLeader(cluster, kill, load);
				}
				load.verify();
				LOGGER.info("Increments with an unknown outcome: {}", load.unknown());
			}
		}
		finally {
			clients.forEach(KvClient::close);
		}
	}

	private static void killLeader(ProcessCluster<?> cluster, IntConsumer kill, FailoverLoad load) {
		load.awaitRequests();
		int leader = cluster.leader();
		long begin = System.nanoTime();
		kill.accept(leader);
		long electionMillis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - begin);
		LOGGER.info("The election took {} ms, and the longest requests in ms: {}", electionMillis,
				load.awaitRequests());
		cluster.start(List.of(leader));
	}

	private String host(int replica) {
		return this.network + (replica + 1);
	}

	private String peerUrl(int replica) {
		return "http://" + host(replica) + ":2380";
	}

	/** The fourth replica, which is a spare without data. */
	private KvServer forwardingReplica() {
		Map<String, List<String>> voters = new TreeMap<>();
		IntStream.range(0, 3).forEach((i) -> voters.put(host(i), List.of(peerUrl(i))));
		AutopilotOptions autopilot = AutopilotOptions.builder().spares(Map.of(host(3), List.of(peerUrl(3)))).build();
		return KvServer.open(KvServerOptions.builder()
			.name(host(3))
			.dataDirectory(this.directory)
			.port(PortOptions.builder()
				.addresses(List.of(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0)))
				.build())
			.cluster(ClusterOptions.builder()
				.peerUrls(List.of(peerUrl(3)))
				.token("etcd-cluster")
				.port(PortOptions.builder().addresses(List.of(new InetSocketAddress(host(3), 2380))).build())
				.peers(PeerOptions.builder(voters).autopilot(autopilot).build())
				.build())
			.build());
	}

	private static KvClient external(List<String> endpoints) {
		GrpcKvStore store = GrpcKvStore.builder(endpoints).requestTimeout(TIMEOUT).build();
		return client(KvClient.builder(store).onClose(store::close));
	}

	private static KvClient client(KvClientBuilder builder) {
		return builder.requestTimeout(TIMEOUT)
			.secrets(() -> List.of("a secret that is long enough for all clients"))
			.build();
	}

}
