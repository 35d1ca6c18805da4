package dev.kvserver.conformance.process;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

import dev.kvserver.server.KvServer;
import dev.kvserver.server.options.ClusterOptions;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.server.options.PeerOptions;
import dev.kvserver.server.options.PortOptions;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A member of a cluster as a process. Arguments: its name, the data directory, the
 * address to listen on for other members, the members as {@code name=url,...}, and
 * whether it joins an existing cluster.
 */
final class MemberMain {

	private static final Logger LOGGER = LoggerFactory.getLogger(MemberMain.class);

	/** Low, so that members receive snapshots after a fault. */
	private static final int SNAPSHOT_ENTRIES = 200;

	private MemberMain() {
	}

	public static void main(String[] args) throws Exception {
		Thread.currentThread().setUncaughtExceptionHandler((thread, failure) -> {
			LOGGER.error("The member does not start", failure);
			Runtime.getRuntime().halt(1);
		});
		Map<String, List<String>> members = Arrays.stream(args[3].split(",", -1))
			.map((member) -> member.split("=", 2))
			.collect(Collectors.toMap((member) -> member[0], (member) -> List.of(member[1])));
		PeerOptions peers = PeerOptions.builder(members)
			.existing(Boolean.parseBoolean(args[4]))
			.electionTimeout(Duration.ofMillis(500))
			.heartbeatInterval(Duration.ofMillis(50))
			.snapshotEntries(SNAPSHOT_ENTRIES)
			.catchUpEntries(SNAPSHOT_ENTRIES)
			.build();
		List<String> urls = members.getOrDefault(args[0], List.of());
		int peerPort = Integer.parseInt(urls.get(0).substring(urls.get(0).lastIndexOf(':') + 1));
		KvServer server = KvServer.open(KvServerOptions.builder()
			.name(args[0])
			.dataDirectory(Path.of(args[1]))
			.port(port(InetAddress.getLoopbackAddress(), 0))
			.cluster(ClusterOptions.builder()
				.peerUrls(urls)
				.token("faults")
				.port(port(InetAddress.getByName(args[2]), peerPort))
				.peers(peers)
				.build())
			.build());
		Runtime.getRuntime().addShutdownHook(new Thread(server::close));
		server.listen();
		LOGGER.info("Ready on port {}", server.port());
		Thread.currentThread().join();
	}

	private static PortOptions port(InetAddress address, int port) {
		return PortOptions.builder().addresses(List.of(new InetSocketAddress(address, port))).build();
	}

}
