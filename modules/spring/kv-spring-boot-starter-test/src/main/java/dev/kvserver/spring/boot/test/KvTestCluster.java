package dev.kvserver.spring.boot.test;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;

import com.google.protobuf.ByteString;
import org.jspecify.annotations.Nullable;

import dev.kvserver.api.KvStore;
import dev.kvserver.server.KvServer;
import dev.kvserver.server.internal.access.ServerInternals;
import dev.kvserver.server.internal.shared.options.MemoryPlan;
import dev.kvserver.server.options.AuthOptions;
import dev.kvserver.server.options.ClusterOptions;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.server.options.PeerOptions;
import dev.kvserver.server.options.PortOptions;
import dev.kvserver.server.options.StoreOptions;
import dev.kvserver.server.report.KvServerStatus;
import dev.kvserver.spring.boot.server.internal.lifecycle.ManagedServer;
import dev.kvserver.spring.boot.server.internal.testing.ApplicationRecovery;
import org.springframework.util.FileSystemUtils;

/**
 * A cluster of several servers in this JVM, to test an application while members are
 * stopped or disconnected. Requires the dependency {@code kv-server-raft}. The data is in
 * a temporary directory, and the servers use the system clock. The servers share half of
 * the heap, but each gets at least {@link MemoryPlan#SMALL_BYTES}.
 * <p>
 * Members are numbered from 0. Not thread-safe. Methods that change or wait for members
 * block. Methods that restore a majority also wait until the application has recovered.
 */
public final class KvTestCluster implements AutoCloseable {

	private static final Duration ELECTION_TIMEOUT = Duration.ofMillis(500);

	private static final Duration HEARTBEAT_INTERVAL = Duration.ofMillis(50);

	private static final long LEADER_NANOS = TimeUnit.SECONDS.toNanos(60);

	private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

	private static final int MIN_PORT = 20_000;

	private static final int PORTS = 12_768;

	private static final AtomicInteger nextPort = new AtomicInteger((int) ProcessHandle.current().pid() * 101);

	private final Path directory;

	private final AuthOptions auth;

	private final long memberBytes;

	private final boolean continueRevisions;

	private final Map<String, List<String>> peerUrls = new TreeMap<>();

	private final List<Integer> clientPorts = new ArrayList<>();

	private final List<@Nullable KvServer> servers = new ArrayList<>();

	/** The numbers of the members that are disconnected from the others. */
	private final Set<Integer> isolated = new TreeSet<>();

	private TestApplication application = TestApplication.withoutContext(new ApplicationRecovery());

	private KvTestCluster(Path directory, int members, AuthOptions auth, long memoryBytes, boolean continueRevisions)
			throws IOException {
		this.memberBytes = Math.max(MemoryPlan.SMALL_BYTES, memoryBytes / Math.max(1, members));
		this.continueRevisions = continueRevisions;
		this.auth = auth;
		this.directory = directory;
		for (int i = 0; i < members; i++) {
			this.peerUrls.put(name(i), List.of("http://localhost:" + freePort()));
			this.clientPorts.add(freePort());
			this.servers.add(null);
		}
	}

	/**
	 * Starts a cluster and waits for its leader.
	 * @param members the number of members, above 0
	 * @return the cluster, to be closed by the caller
	 */
	public static KvTestCluster start(int members) {
		return start(members, AuthOptions.DEFAULTS);
	}

	/**
	 * Starts a cluster with declared users, and waits for its leader.
	 * @param members the number of members, above 0
	 * @param auth the options of all members
	 * @return the cluster, to be closed by the caller
	 */
	public static KvTestCluster start(int members, AuthOptions auth) {
		return start(members, auth, MemoryPlan.inApplication(MemoryPlan.heapBytes()), false);
	}

	/** Starts a cluster whose members share the given amount of the heap. */
	static KvTestCluster start(int members, AuthOptions auth, long memoryBytes, boolean continueRevisions) {
		try {
			KvTestCluster cluster = new KvTestCluster(Files.createTempDirectory("kv-test-cluster"), members, auth,
					memoryBytes, continueRevisions);
			try {
				for (int i = 0; i < members; i++) {
					cluster.reopen(i);
				}
				cluster.leader();
				return cluster;
			}
			catch (Throwable ex) {
				cluster.close();
				throw ex;
			}
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
	}

	private static String name(int member) {
		return "member" + member;
	}

	/**
	 * Returns a free port. Servers cannot choose their ports, since the other members
	 * must know them in advance. Operating systems do not assign ephemeral ports from
	 * this range, so the port is still free when its member restarts. Each process starts
	 * at a different offset, so that tests can run in parallel.
	 */
	private static int freePort() throws IOException {
		while (true) {
			int port = MIN_PORT + Math.floorMod(nextPort.getAndIncrement(), PORTS);
			try (ServerSocket free = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
				return free.getLocalPort();
			}
			catch (BindException ex) {
				// Another program uses it.
			}
		}
	}

	/**
	 * The URLs for clients, for example for {@code kv.client.endpoints}.
	 * @return the URLs of all members in their order, running or not
	 */
	public List<String> endpoints() {
		return this.clientPorts.stream().map((port) -> "http://localhost:" + port).toList();
	}

	/**
	 * Returns a running member.
	 * @param member its number
	 * @return its server
	 * @throws IllegalStateException if it is stopped
	 */
	public KvServer server(int member) {
		KvServer server = this.servers.get(member);
		if (server == null) {
			throw new IllegalStateException("Member " + member + " is stopped");
		}
		return server;
	}

	/**
	 * Waits until all running members that are not isolated agree on a leader, and have
	 * caught up with it.
	 * @return the number of the leader
	 * @throws IllegalStateException if there is none within a minute, for example without
	 * a majority
	 */
	public int leader() {
		long begin = System.nanoTime();
		while (System.nanoTime() - begin < LEADER_NANOS) {
			int leader = agreedLeader();
			if (leader >= 0) {
				return leader;
			}
			LockSupport.parkNanos(this, PAUSE_NANOS);
		}
		throw new IllegalStateException("The cluster has not elected a leader");
	}

	private int agreedLeader() {
		int leader = -1;
		List<Long> named = new ArrayList<>();
		for (int i = 0; i < this.servers.size(); i++) {
			KvServer server = this.servers.get(i);
			if (server != null && !this.isolated.contains(i)) {
				KvServerStatus status = status(server);
				named.add((status != null) ? status.leaderId() : 0);
				leader = (status != null && status.leaderId() == status.memberId()) ? i : leader;
			}
		}
		return (named.stream().distinct().count() == 1) ? leader : -1;
	}

	/**
	 * Returns {@code null} while the server is being reopened with the data of another
	 * member, and while it has not caught up with a leader.
	 */
	private static @Nullable KvServerStatus status(KvServer server) {
		return server.health().reason().isEmpty() ? ManagedServer.statusOf(server) : null;
	}

	/**
	 * Stops a member. If it is the leader, it hands over the leadership first. Does
	 * nothing if it is stopped.
	 * @param member its number
	 */
	public void stop(int member) {
		this.isolated.remove(member);
		KvServer server = this.servers.set(member, null);
		if (server != null) {
			server.close();
		}
	}

	/**
	 * Starts a member again with its data, after stopping it if it is running. Waits for
	 * a leader if a majority runs and is connected.
	 * @param member its number
	 */
	public void restart(int member) {
		reopen(member);
		awaitRecovery();
	}

	private void reopen(int member) {
		stop(member);
		List<String> urls = this.peerUrls.getOrDefault(name(member), List.of());
		int peerPort = Integer.parseInt(urls.get(0).substring(urls.get(0).lastIndexOf(':') + 1));
		PeerOptions peers = PeerOptions.builder(this.peerUrls)
			.electionTimeout(ELECTION_TIMEOUT)
			.heartbeatInterval(HEARTBEAT_INTERVAL)
			.build();
		KvServer server = KvServer.open(KvServerOptions.builder()
			.name(name(member))
			.auth(this.auth)
			.continueRevisions(this.continueRevisions)
			.memoryBytes(this.memberBytes)
			.port(port(this.clientPorts.get(member)))
			.store(StoreOptions.builder().dataDirectory(this.directory.resolve(name(member))).build())
			.cluster(ClusterOptions.builder()
				.peerUrls(urls)
				.token("kv-test-cluster")
				.port(port(peerPort))
				.peers(peers)
				.build())
			.build());
		this.servers.set(member, server);
		server.listen();
	}

	/**
	 * Disconnects a member from all others, as if the network had failed. Clients can
	 * still connect to it.
	 * @param member its number
	 * @throws IllegalStateException if it is stopped
	 */
	public void isolate(int member) {
		ServerInternals.of(server(member)).controls().isolate(true);
		this.isolated.add(member);
	}

	/** Connects all members again, and waits for a leader if a majority runs. */
	public void heal() {
		connect();
		awaitRecovery();
	}

	private void connect() {
		this.isolated.forEach((member) -> ServerInternals.of(server(member)).controls().isolate(false));
		this.isolated.clear();
	}

	/**
	 * Connects and starts all members, and resets them as {@link TestKv#reset()} does.
	 * Also done before each test method with
	 * {@link AutoConfigureTestKv @AutoConfigureTestKv}.
	 */
	public void reset() {
		clear();
		awaitRecovery();
	}

	/** Resets the cluster without waiting for the application. */
	void clear() {
		resume();
		this.application.reset(server(leader()), running());
	}

	void setApplication(TestApplication application) {
		this.application = application;
	}

	/** Waits for a leader and the application if a majority is running and connected. */
	void awaitRecovery() {
		List<KvServer> running = running();
		// There is no agreed leader while the test has closed a server itself.
		if (running.size() - this.isolated.size() > this.servers.size() / 2
				&& running.stream().allMatch((server) -> server.health().up())) {
			this.application.awaitRecovery(server(leader()), () -> !this.isolated.isEmpty());
		}
	}

	private List<KvServer> running() {
		return this.servers.stream().flatMap(Stream::ofNullable).toList();
	}

	/** Starts and connects all members, and keeps the data. */
	void resume() {
		boolean changed = !this.isolated.isEmpty();
		for (int i = 0; i < this.servers.size(); i++) {
			KvServer server = this.servers.get(i);
			// A test can also close the server itself.
			if (server == null || !server.health().up()) {
				reopen(i);
				changed = true;
			}
		}
		connect();
		if (changed) {
			leader();
		}
	}

	void putAll(Map<String, String> entries) {
		KvStore store = server(leader()).store();
		entries.forEach((key, value) -> store.put(key, ByteString.copyFromUtf8(value), TestKv.TIMEOUT));
	}

	private static PortOptions port(int port) {
		return PortOptions.builder()
			.addresses(List.of(new InetSocketAddress(InetAddress.getLoopbackAddress(), port)))
			.build();
	}

	/** Stops all members and deletes their data. */
	@Override
	public void close() {
		for (int i = 0; i < this.servers.size(); i++) {
			stop(i);
		}
		try {
			FileSystemUtils.deleteRecursively(this.directory);
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
	}

}
