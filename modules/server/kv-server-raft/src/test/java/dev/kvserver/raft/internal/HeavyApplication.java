package dev.kvserver.raft.internal;

import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.lang.ref.Reference;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;

import dev.kvserver.server.KvServer;
import dev.kvserver.server.internal.access.ServerInternals;
import dev.kvserver.server.internal.shared.options.MemoryPlan;
import dev.kvserver.server.internal.shared.report.KvMemoryStatus;
import dev.kvserver.server.options.ClusterOptions;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.server.options.PeerOptions;
import dev.kvserver.server.options.PortOptions;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An application that holds a third of its heap, beside the only member of a cluster. It
 * logs the shares that are at least half full for each line of its input. Arguments: the
 * data directory, and optionally the memory of the server.
 */
final class HeavyApplication {

	private static final Logger logger = LoggerFactory.getLogger(HeavyApplication.class);

	private HeavyApplication() {
	}

	public static void main(String[] args) {
		byte[][] held = new byte[(int) (MemoryPlan.heapBytes() / 3 / 4_096)][4_096];
		PortOptions port = PortOptions.builder()
			.addresses(List.of(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0)))
			.build();
		List<String> urls = List.of("http://127.0.0.1:1");
		PeerOptions peers = PeerOptions.builder(Map.of("default", urls))
			.electionTimeout(Duration.ofSeconds(20))
			.build();
		KvServerOptions.Builder options = KvServerOptions.builder()
			.dataDirectory(Path.of(args[0]))
			.port(port)
			.cluster(ClusterOptions.builder().peerUrls(urls).token("heavy").port(port).peers(peers).build());
		if (args.length > 1) {
			options.memoryBytes(Long.parseLong(args[1]));
		}
		try (KvServer server = KvServer.open(options.build())) {
			server.listen();
			logger.warn("Client port: {}", server.port());
			logger.warn("Peer port: {}", ((InetSocketAddress) server.peerAddresses().get(0)).getPort());
			new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8)).lines()
				.forEach((line) -> logger.warn("Under pressure: {}", underPressure(server)));
		}
		finally {
			Reference.reachabilityFence(held);
		}
	}

	private static String underPressure(KvServer server) {
		return ServerInternals.of(server)
			.memory()
			.shares()
			.stream()
			.filter((share) -> Objects.requireNonNullElse(share.used(), 0L) >= share.limit() / 2)
			.map(KvMemoryStatus.Share::name)
			.collect(Collectors.joining(" "));
	}

}
