package dev.kvserver.raft.internal;

import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiFunction;
import java.util.function.IntUnaryOperator;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;

import com.google.protobuf.ByteString;
import dev.kvserver.api.KvException;
import dev.kvserver.server.KvServer;
import dev.kvserver.server.extension.KvServerExtensions;
import dev.kvserver.server.internal.shared.tls.ClusterSecret;
import dev.kvserver.server.options.AuthOptions;
import dev.kvserver.server.options.AutopilotOptions;
import dev.kvserver.server.options.ClusterOptions;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.server.options.PeerOptions;
import dev.kvserver.server.options.PortOptions;
import dev.kvserver.server.options.RestoreOptions;
import dev.kvserver.server.options.StoreOptions;
import dev.kvserver.server.report.KvClusterStatus;
import dev.kvserver.server.report.KvClusterStatus.MemberStatus;
import dev.kvserver.server.tls.TlsOptions;
import dev.kvserver.testing.Ports;
import org.jspecify.annotations.Nullable;

import static dev.kvserver.testing.Waiting.await;
import static java.util.Objects.requireNonNull;

/** Replicas with autopilot and a secret in this JVM, all started from one template. */
final class PilotedCluster implements AutoCloseable {

	private static final TlsOptions TLS = ClusterSecret.of("3q2+7wX9kLmN0pQrStUvYzAbCdEfGhIj5lMnOpQ8sTu=")
		.options(false)
		.toBuilder()
		.tlsForAllUrls(true)
		.build();

	private final String network = Ports.reserveNetwork();

	private final Map<Integer, KvServer> servers = new ConcurrentHashMap<>();

	private final Path directory;

	private final int replicas;

	/* The template. */

	int size;

	boolean autopilot = true;

	/** Returns the last part of the address of a replica. */
	IntUnaryOperator hosts = (replica) -> replica + 1;

	@Nullable String forced;

	@Nullable Path snapshot;

	List<String> discarded = List.of();

	TlsOptions tls = TLS;

	UnaryOperator<PortOptions.Builder> clientPort = UnaryOperator.identity();

	AuthOptions auth = AuthOptions.builder().bcryptCost(4).build();

	KvServerExtensions extensions = KvServerExtensions.NONE;

	/** Opens a replica, and can give it other options or another disk. */
	BiFunction<Integer, KvServerOptions.Builder, KvServer> opener = (replica, options) -> KvServer
		.open(options.build());

	PilotedCluster(Path directory, int replicas, int size) {
		this.directory = directory;
		this.replicas = replicas;
		this.size = size;
	}

	static String name(int replica) {
		return "app-" + replica;
	}

	List<String> urls(int replica) {
		return List.of("http://" + this.network + this.hosts.applyAsInt(replica) + ":2380");
	}

	InetSocketAddress peerAddress(int replica) {
		return new InetSocketAddress(this.network + this.hosts.applyAsInt(replica), 2380);
	}

	void startAll() {
		start(IntStream.range(0, this.replicas).toArray());
	}

	void start(int... started) {
		for (int replica : started) {
			KvServer server = this.opener.apply(replica, options(replica));
			this.servers.put(replica, server);
			server.listen(this.extensions);
		}
	}

	private KvServerOptions.Builder options(int replica) {
		Map<String, List<String>> voters = new TreeMap<>();
		Map<String, List<String>> spares = new TreeMap<>();
		for (int i = 0; i < this.replicas; i++) {
			((i < this.size) ? voters : spares).put(name(i), urls(i));
		}
		PeerOptions peers = PeerOptions.builder(voters)
			.snapshotEntries(ServerCluster.SNAPSHOT_ENTRIES)
			.catchUpEntries(ServerCluster.SNAPSHOT_ENTRIES)
			.autopilot(
					this.autopilot ? AutopilotOptions.builder().spares(spares).forcedMember(this.forced).build() : null)
			.build();
		return KvServerOptions.builder()
			.name(name(replica))
			.store(StoreOptions.builder().discardedBranches(this.discarded).build())
			.dataDirectory(directory(replica))
			.restore((this.snapshot != null) ? RestoreOptions.of(this.snapshot) : null)
			.port(this.clientPort.apply(port(replica, 0)).build())
			.auth(this.auth)
			.cluster(ClusterOptions.builder()
				.peerUrls(urls(replica))
				.token("test")
				.port(port(replica, 2380).tls(this.tls).build())
				.peers(peers)
				.build());
	}

	private PortOptions.Builder port(int replica, int port) {
		return PortOptions.builder()
			.addresses(List.of(new InetSocketAddress(this.network + this.hosts.applyAsInt(replica), port)));
	}

	void stop(int... stopped) {
		IntStream.of(stopped).forEach((replica) -> requireNonNull(this.servers.remove(replica)).close());
	}

	/** Stops replicas, and deletes their data. */
	void lose(int... lost) {
		stop(lost);
		IntStream.of(lost).forEach((replica) -> FileTrees.delete(directory(replica)));
	}

	/** Restarts a replica with the current template, and waits until it is ready. */
	void update(int replica) {
		stop(replica);
		start(replica);
		await(name(replica) + " is ready").until(() -> get(replica).health().reason().isEmpty());
	}

	KvServer get(int replica) {
		return requireNonNull(this.servers.get(replica));
	}

	KvClusterStatus status(int replica) {
		return requireNonNull(get(replica).cluster());
	}

	Path directory(int replica) {
		return this.directory.resolve(name(replica));
	}

	/** Waits until all replicas see exactly the first ones as healthy voters. */
	KvClusterStatus awaitVoters(int count) {
		List<String> names = IntStream.range(0, count).mapToObj(PilotedCluster::name).toList();
		await(count + " voters").until(() -> this.servers.keySet().stream().map(this::status).toList(),
				(all) -> all.stream()
					.allMatch((status) -> status.complete()
							&& status.members().stream().map(MemberStatus::name).toList().equals(names)));
		return status(0);
	}

	void awaitWarning(int replica, String text) {
		await(text).until(() -> String.join("\n", status(replica).warnings()), (all) -> all.contains(text));
	}

	/** Writes a key, also if the leader changes meanwhile. */
	void put(int replica, String key) {
		await("a put").ignoreExceptionsInstanceOf(KvException.class)
			.until(() -> get(replica).store().put(key, ByteString.copyFromUtf8(key), Duration.ofMinutes(1)) > 0);
	}

	boolean has(int replica, String key) {
		return await("a get").ignoreExceptionsInstanceOf(KvException.class)
			.until(() -> get(replica).store().get(key, Duration.ofMinutes(1)) != null, (any) -> true);
	}

	@Override
	public void close() {
		this.servers.values().parallelStream().forEach(KvServer::close);
	}

}
