package dev.kvserver.conformance.cluster;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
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
import dev.kvserver.conformance.grpc.Connection;
import dev.kvserver.conformance.process.CommandProcess;
import dev.kvserver.conformance.process.EtcdProcess;
import dev.kvserver.conformance.process.ServerUnderTest;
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
		List<CommandProcess> members = IntStream.range(0, 3)
			.mapToObj((i) -> new CommandProcess(host(i),
					List.of("--autopilot", "--cluster-size=3", "--initial-cluster=" + replicas,
							"--initial-advertise-peer-urls=" + peerUrl(i))))
			.toList();
		try (ServerGroup cluster = group(members, (i) -> {
			members.get(i).start();
			members.get(i).awaitLog("ready to serve client requests");
			return new Connection(host(i), 2379);
		})) {
			cluster.start(cluster.all());
			try (KvServer replica = forwardingReplica()) {
				replica.listen();
				List<String> endpoints = members.stream().map(CommandProcess::name).toList();
				killLeaders(cluster, true, List.of(external(endpoints), external(endpoints),
						client(KvClient.builder(replica.store())), external(List.of("127.0.0.1:" + replica.port()))));
			}
		}
	}

	@Test
	void clientsOfInstancesThatShareADatabase() {
		try (DatabaseCluster cluster = new DatabaseCluster(3, 0)) {
			cluster.start(cluster.all());
			List<String> endpoints = cluster.all().stream().map((i) -> cluster.member(i).name()).toList();
			killLeaders(cluster, true, Stream.generate(() -> external(endpoints)).limit(4).toList());
		}
	}

	@Test
	void clientsOfAnEtcd() {
		String peers = IntStream.range(0, 3)
			.mapToObj((i) -> "m" + i + "=" + peerUrl(i))
			.collect(Collectors.joining(","));
		List<EtcdProcess> members = IntStream.range(0, 3)
			.mapToObj((i) -> EtcdProcess.member("m" + i, host(i), peers, false))
			.toList();
		Set<Integer> started = ConcurrentHashMap.newKeySet();
		try (ServerGroup cluster = group(members, (i) -> {
			if (started.add(i)) {
				members.get(i).start();
			}
			else {
				members.get(i).start();
			}
			return new Connection(members.get(i).port());
		})) {
			cluster.start(cluster.all());
			List<String> endpoints = members.stream().map((member) -> "127.0.0.1:" + member.port()).toList();
			killLeaders(cluster, false, Stream.generate(() -> external(endpoints)).limit(4).toList());
		}
	}

	private static void killLeaders(ServerGroup cluster, boolean receipts, List<KvClient> clients) {
		try {
			cluster.awaitReads();
			clients.forEach((client) -> await("a client").ignoreExceptionsInstanceOf(KvException.class)
				.until(() -> client.put("ready", "") > 0));
			try (FailoverLoad load = new FailoverLoad(clients, receipts)) {
				for (int i = 0; i < KILLS; i++) {
					killLeader(cluster, load);
				}
				load.verify();
				LOGGER.info("Increments with an unknown outcome: {}", load.unknown());
			}
		}
		finally {
			clients.forEach(KvClient::close);
		}
	}

	private static void killLeader(ServerGroup cluster, FailoverLoad load) {
		load.awaitRequests();
		int leader = cluster.leader();
		long begin = System.nanoTime();
		cluster.member(leader).kill();
		if (cluster instanceof DatabaseCluster database) {
			database.proxy(cluster.others(leader).get(0)).cut();
		}
		cluster.leader();
		long electionMillis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - begin);
		LOGGER.info("The election took {} ms, and the longest requests in ms: {}", electionMillis,
				load.awaitRequests());
		cluster.start(leader);
		cluster.awaitReads();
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

	private static ServerGroup group(List<? extends ServerUnderTest> members, IntFunction<Connection> launch) {
		return new ServerGroup(members.size()) {

			@Override
			ServerUnderTest member(int member) {
				return members.get(member);
			}

			@Override
			Connection launch(int member) {
				return launch.apply(member);
			}

		};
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
