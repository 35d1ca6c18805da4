package dev.kvserver.raft.internal;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.ToLongFunction;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import com.google.protobuf.ByteString;
import dev.kvserver.proto.etcdserverpb.PutRequest;
import dev.kvserver.server.KvServer;
import dev.kvserver.server.extension.KvServerExtensions;
import dev.kvserver.server.options.ClusterOptions;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.server.options.PeerOptions;
import dev.kvserver.server.options.PortOptions;
import dev.kvserver.server.report.KvServerStatus;
import dev.kvserver.server.tls.TlsOptions;
import dev.kvserver.testing.Ports;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import org.jspecify.annotations.Nullable;

import static dev.kvserver.testing.Waiting.await;
import static java.util.Objects.requireNonNull;

/** Servers in one JVM that form a cluster. */
final class ServerCluster implements AutoCloseable {

	/** The same for all clusters, since each one has its own addresses. */
	private static final int PEER_PORT = 2380;

	/** A low number, so that stopped members soon need a snapshot. */
	static final int SNAPSHOT_ENTRIES = 500;

	private final Path directory;

	private final String network;

	/** The TLS options of the members by their number; {@code null} for plaintext. */
	private @Nullable IntFunction<TlsOptions> tls;

	private final Map<String, List<String>> urls = new TreeMap<>();

	private UnaryOperator<KvServerOptions.Builder> options = UnaryOperator.identity();

	private Function<KvServerOptions, KvServer> opener = KvServer::open;

	private int firstHost = 1;

	private final List<@Nullable KvServer> servers = new ArrayList<>();

	ServerCluster(Path directory, int size) {
		this.directory = directory;
		this.network = Ports.reserveNetwork();
		for (int i = 0; i < size; i++) {
			add();
		}
		for (int i = 0; i < size; i++) {
			start(i);
		}
	}

	/** Must be called before members are added. */
	void secure(IntFunction<TlsOptions> value) {
		this.tls = value;
	}

	/** Adds a member, which does not run yet. */
	int add() {
		int member = this.servers.size();
		this.urls.put(name(member), List.of(url(member)));
		this.servers.add(null);
		return member;
	}

	/** Gives all members other addresses from their next start on. */
	void move() {
		this.firstHost += this.servers.size();
		IntStream.range(0, this.servers.size()).forEach((member) -> this.urls.put(name(member), List.of(url(member))));
	}

	private static String name(int member) {
		return "m" + member;
	}

	String url(int member) {
		return ((this.tls != null) ? "https://" : "http://") + host(member) + ":" + PEER_PORT;
	}

	String host(int member) {
		return this.network + (this.firstHost + member);
	}

	void start(int member) {
		start(member, (peers) -> {
		});
	}

	/** Changes the options of members that are started from now on. */
	void customize(UnaryOperator<KvServerOptions.Builder> value) {
		this.options = value;
	}

	/** Changes how members are opened that are started from now on. */
	void openWith(Function<KvServerOptions, KvServer> value) {
		this.opener = value;
	}

	/** Starts a member with options of its own. */
	void start(int member, Consumer<PeerOptions.Builder> options) {
		PeerOptions.Builder peers = PeerOptions.builder(this.urls)
			// With less, a busy machine causes elections that no test expects.
			.electionTimeout(Duration.ofSeconds(1))
			.heartbeatInterval(Duration.ofMillis(50))
			.snapshotEntries(SNAPSHOT_ENTRIES)
			.catchUpEntries(SNAPSHOT_ENTRIES);
		options.accept(peers);
		start(member, peers.build());
	}

	/** Starts a standalone server. */
	void startAlone(int member) {
		start(member, (PeerOptions) null);
	}

	/** Starts a member with exactly these options. */
	void start(int member, @Nullable PeerOptions peers) {
		KvServerOptions.Builder builder = KvServerOptions.builder()
			.name(name(member))
			.dataDirectory(this.directory.resolve(name(member)))
			.port(PortOptions.builder()
				.addresses(List.of(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0)))
				.build())
			.cluster(ClusterOptions.builder()
				.peerUrls(List.of(url(member)))
				.token("test")
				.port(PortOptions.builder()
					.addresses(List.of(address(member)))
					.tls((this.tls != null) ? this.tls.apply(member) : null)
					.build())
				.peers(peers)
				.build());
		KvServer server = this.opener.apply(this.options.apply(builder).build());
		this.servers.set(member, server);
		server.listen(KvServerExtensions.builder().webUi(EmptyWebUi.UI).build());
	}

	InetSocketAddress address(int member) {
		try {
			return new InetSocketAddress(InetAddress.getByName(host(member)), PEER_PORT);
		}
		catch (UnknownHostException ex) {
			throw new IllegalStateException(ex);
		}
	}

	/** A channel to a member, to be closed by the caller. */
	ManagedChannel channel(int member) {
		return ManagedChannelBuilder.forAddress("127.0.0.1", get(member).port()).usePlaintext().build();
	}

	void stop(int member) {
		KvServer server = get(member);
		this.servers.set(member, null);
		server.close();
	}

	/**
	 * Ends all members, which must be idle, with the files that a kill would leave. Their
	 * stores are not flushed.
	 */
	void killAll() {
		List<Integer> killed = running();
		killed.forEach((member) -> FileTrees.copy(directory(member), this.directory.resolve("killed" + member)));
		killed.forEach((member) -> get(member).controls().isolate(true));
		killed.forEach(this::stop);
		killed.forEach((member) -> FileTrees.copy(this.directory.resolve("killed" + member), directory(member)));
	}

	/** Deletes the data of a member that does not run. */
	void lose(int member) {
		FileTrees.delete(directory(member));
	}

	KvServer get(int member) {
		return requireNonNull(this.servers.get(member));
	}

	Path directory(int member) {
		return this.directory.resolve(name(member));
	}

	/** The content of a file that changes when a member shortens its log. */
	private ByteString cut(int member) {
		Path mark = directory(member).resolve("snapshot").resolve("mark");
		try {
			return Files.exists(mark) ? ByteString.copyFrom(Files.readAllBytes(mark)) : ByteString.EMPTY;
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
	}

	/**
	 * Writes through a member until it has shortened its log. A fixed number of writes is
	 * not enough: after an election, no snapshot is taken before the next write.
	 */
	void shortenLog(int member) {
		ByteString before = cut(member);
		PutRequest put = PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("filler")).build();
		await("a shorter log").ignoreException(CompletionException.class).until(() -> {
			Stream.generate(() -> get(member).store().put(put)).limit(50).toList().forEach(CompletableFuture::join);
			return !cut(member).equals(before);
		});
	}

	/** The numbers of the members that run. */
	List<Integer> running() {
		List<Integer> running = new ArrayList<>();
		for (int i = 0; i < this.servers.size(); i++) {
			if (this.servers.get(i) != null) {
				running.add(i);
			}
		}
		return running;
	}

	/** Waits until all running members have the same leader, and returns its number. */
	int leader() {
		await("a leader that all members know").until(() -> leaders().size() == 1 && !leaders().contains(0L)
				&& running().stream().anyMatch((member) -> leaders().contains(get(member).status().memberId())));
		long leader = leaders().get(0);
		return running().stream()
			.filter((member) -> get(member).status().memberId() == leader)
			.findFirst()
			.orElseThrow();
	}

	private List<Long> leaders() {
		return running().stream().map((member) -> status(member, KvServerStatus::leaderId)).distinct().toList();
	}

	/** Reads a part of a member's status; 0 while the member is being opened again. */
	long status(int member, ToLongFunction<KvServerStatus> part) {
		try {
			return part.applyAsLong(get(member).status());
		}
		catch (IllegalStateException ex) {
			return 0;
		}
	}

	int follower() {
		int leader = leader();
		return running().stream().filter((member) -> member != leader).findFirst().orElseThrow();
	}

	@Override
	public void close() {
		running().forEach(this::stop);
	}

}
