package dev.kvserver.conformance.process;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import com.google.protobuf.Message;
import com.zaxxer.hikari.HikariDataSource;
import dev.kvserver.console.internal.KvConsole;
import dev.kvserver.jdbc.JdbcDatabase;
import dev.kvserver.server.KvInterceptors;
import dev.kvserver.server.KvServer;
import dev.kvserver.server.extension.KvServerExtensions;
import dev.kvserver.server.internal.access.ServerInternals;
import dev.kvserver.server.internal.shared.extension.HttpModules;
import dev.kvserver.server.internal.shared.options.MemoryPlan;
import dev.kvserver.server.internal.shared.tls.ClusterSecret;
import dev.kvserver.server.internal.shared.tls.SelfSigned;
import dev.kvserver.server.options.AuthOptions;
import dev.kvserver.server.options.AutopilotOptions;
import dev.kvserver.server.options.ClusterOptions;
import dev.kvserver.server.options.HttpAccess;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.server.options.PeerOptions;
import dev.kvserver.server.options.PortOptions;
import dev.kvserver.server.options.StoreOptions;
import dev.kvserver.server.tls.TlsOptions;
import dev.kvserver.testing.Postgres;
import dev.kvserver.testing.Waiting;
import dev.kvserver.v2.internal.KvV2Api;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * This server as a process. Arguments: the data directory, the URL of a PostgreSQL
 * database, or {@code memory}; the interval of progress notifications in milliseconds;
 * the type of token; whether connections can also have TLS; whether it is the only member
 * of a cluster, which also offers reflection; whether it has interceptors; its address as
 * a replica, or nothing; and whether it serves the console and the v2 API.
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
			.auth(AuthOptions.builder()
				.token(args[2])
				.tokenTimeToLive(AuthOptions.DEFAULTS.tokenTimeToLive())
				.bcryptCost(BCRYPT_COST)
				.build());
		if (args[0].startsWith("jdbc:")) {
			options.store(StoreOptions.builder().database(database(args[0])).quotaBytes(32 << 20).build());
		}
		else if (!args[0].equals("memory")) {
			options.dataDirectory(Path.of(args[0]));
		}
		if (!args[6].isEmpty()) {
			options.name(args[6]).cluster(replica(args[6]));
		}
		else if (member) {
			options.name("only").cluster(cluster(port(tls).build()));
		}
		KvServer server = KvServer.open(options.build());
		if (Boolean.parseBoolean(args[7])) {
			ServerInternals.of(server)
				.setHttpModules(new HttpModules(new KvConsole(false).webUi(),
						List.of(KvV2Api.start(server, KvV2Api.DEFAULT_PREFIX))));
		}
		server.listen(KvServerExtensions.builder()
			.interceptors(Boolean.parseBoolean(args[5]) ? interceptors() : List.of())
			.build());
		if (!args[6].isEmpty()) {
			Waiting.await("a leader").until(() -> server.health().reason().isEmpty());
		}
		LOGGER.info("Ready on port {}, for members on {}", server.port(), member ? server.peerAddresses() : List.of());
		Thread.currentThread().join();
	}

	private static JdbcDatabase database(String url) {
		HikariDataSource pool = new HikariDataSource();
		pool.setJdbcUrl(url);
		pool.setUsername(Postgres.USER);
		pool.setPassword(Postgres.PASSWORD);
		return JdbcDatabase.builder(pool).initializeSchema(true).build();
	}

	private static PortOptions.Builder port(boolean tls) {
		return PortOptions.builder()
			.addresses(List.of(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0)))
			.httpAccess(HttpAccess.ANY)
			.tls(tls ? TlsOptions.builder(new SelfSigned(null, Set.of("localhost"))).allowPlaintext(true).build()
					: null);
	}

	/** No other member uses the URL. The long timeout allows for a busy machine. */
	private static ClusterOptions cluster(PortOptions port) {
		List<String> urls = List.of("http://127.0.0.1:1");
		return ClusterOptions.builder()
			.peerUrls(urls)
			.token("alone")
			.port(port)
			.peers(PeerOptions.builder(Map.of("only", urls))
				.electionTimeout(Duration.ofSeconds(10))
				.snapshotEntries(SNAPSHOT_ENTRIES)
				.build())
			.build();
	}

	/**
	 * The first address of the network is the only member, and the second one forwards to
	 * it.
	 */
	private static ClusterOptions replica(String address) {
		TlsOptions secret = ClusterSecret.of("3q2+7wX9kLmN0pQrStUvYzAbCdEfGhIj5lMnOpQ8sTu=")
			.options(false)
			.toBuilder()
			.tlsForAllUrls(true)
			.build();
		String network = address.substring(0, address.length() - 1);
		return ClusterOptions.builder()
			.peerUrls(urls(address))
			.token("replicas")
			.port(PortOptions.builder().addresses(List.of(new InetSocketAddress(address, 2380))).tls(secret).build())
			.peers(PeerOptions.builder(Map.of(network + 1, urls(network + 1)))
				.electionTimeout(Duration.ofSeconds(10))
				.autopilot(AutopilotOptions.builder().spares(Map.of(network + 2, urls(network + 2))).build())
				.build())
			.build();
	}

	private static List<String> urls(String address) {
		return List.of("http://" + address + ":2380");
	}

	/** The lines of the audit log would displace failures from the end of the output. */
	private static List<ServerInterceptor> interceptors() {
		((LoggerContext) LoggerFactory.getILoggerFactory()).getLogger("dev.kvserver.audit").setLevel(Level.OFF);
		return List.of(KvInterceptors.audit(), OursMain::delay);
	}

	/** Blocks with requests that are larger than any valid put. */
	private static <Q, A> ServerCall.Listener<Q> delay(ServerCall<Q, A> call, Metadata headers,
			ServerCallHandler<Q, A> next) {
		return new SimpleForwardingServerCallListener<>(next.startCall(call, headers)) {

			@Override
			public void onMessage(Q message) {
				if (((Message) message).getSerializedSize() > PortOptions.builder().build().maxRequestBytes()) {
					Waiting.pause(Duration.ofSeconds(2));
				}
				super.onMessage(message);
			}

		};
	}

}
