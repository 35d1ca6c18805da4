package dev.kvserver.conformance.process;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;

import dev.kvserver.server.KvServer;
import dev.kvserver.server.options.AuthOptions;
import dev.kvserver.server.options.ClusterOptions;
import dev.kvserver.server.options.HttpAccess;
import dev.kvserver.server.options.HttpEndpoints;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.server.options.MemoryPlan;
import dev.kvserver.server.options.PeerOptions;
import dev.kvserver.server.options.PortOptions;
import dev.kvserver.server.tls.SelfSigned;
import dev.kvserver.server.tls.TlsOptions;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * This server as a process. Arguments: the data directory, or {@code memory}; the
 * interval of progress notifications in milliseconds; the type of token; whether
 * connections can also have TLS; and whether it is the only member of a cluster, which
 * also offers reflection.
 */
final class OursMain {

	private static final Logger LOGGER = LoggerFactory.getLogger(OursMain.class);

	/** The minimum, since the tests add many users. */
	private static final int BCRYPT_COST = 4;

	/** Low, so that there soon is a snapshot to ask for. */
	private static final int SNAPSHOT_ENTRIES = 1_000;

	private OursMain() {
	}

	public static void main(String[] args) throws InterruptedException {
		boolean tls = Boolean.parseBoolean(args[3]);
		boolean member = Boolean.parseBoolean(args[4]);
		KvServerOptions.Builder options = KvServerOptions.builder()
			.port(port(tls).reflection(member).build())
			.memoryBytes(MemoryPlan.inOwnProcess(MemoryPlan.heapBytes()))
			.watchProgressNotifyInterval(Duration.ofMillis(Long.parseLong(args[1])))
			.auth(new AuthOptions(args[2], AuthOptions.DEFAULTS.tokenTtl(), BCRYPT_COST));
		options.endpoints(HttpEndpoints.builder().pprof(true).build());
		if (!args[0].equals("memory")) {
			options.dataDirectory(Path.of(args[0]));
		}
		if (member) {
			options.name("only").cluster(cluster(port(tls).build()));
		}
		KvServer server = KvServer.open(options.build());
		server.listen();
		LOGGER.info("Ready on port {}, for members on {}", server.port(), member ? server.peerAddresses() : List.of());
		Thread.currentThread().join();
	}

	private static PortOptions.Builder port(boolean tls) {
		return PortOptions.builder()
			.addresses(List.of(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0)))
			.httpAccess(HttpAccess.ANY)
			.tls(tls ? TlsOptions.builder(new SelfSigned(null, Set.of("localhost"))).plaintextToo(true).build() : null);
	}

	/** No other member uses the URL. The long timeout allows for a busy machine. */
	private static ClusterOptions cluster(PortOptions port) {
		List<String> urls = List.of("http://127.0.0.1:1");
		return new ClusterOptions(urls, "alone", port,
				PeerOptions.builder(Map.of("only", urls))
					.electionTimeout(Duration.ofSeconds(10))
					.snapshotEntries(SNAPSHOT_ENTRIES)
					.build());
	}

}
