package dev.kvserver.server;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

import com.google.protobuf.ByteString;
import dev.kvserver.api.KvSpi;
import dev.kvserver.api.KvStore;
import dev.kvserver.server.extension.KvAuthenticator;
import dev.kvserver.server.extension.KvServerExtensions;
import dev.kvserver.server.internal.access.KvGrpcServices;
import dev.kvserver.server.internal.access.KvTestControls;
import dev.kvserver.server.internal.engine.Engine;
import dev.kvserver.server.internal.engine.SnapshotSave;
import dev.kvserver.server.internal.engine.StatusReader;
import dev.kvserver.server.internal.engine.runtime.ServerProvider;
import dev.kvserver.server.internal.engine.runtime.ServerRuntime;
import dev.kvserver.server.internal.engine.serving.AttachedServices;
import dev.kvserver.server.internal.engine.startup.DiskOptions;
import dev.kvserver.server.internal.engine.supervision.CurrentKvStore;
import dev.kvserver.server.internal.replication.log.ReadBarrier;
import dev.kvserver.server.internal.shared.options.MemoryPlan;
import dev.kvserver.server.internal.shared.report.KvFormatStatus;
import dev.kvserver.server.internal.shared.report.KvMemoryStatus;
import dev.kvserver.server.internal.shared.report.MetricFamily;
import dev.kvserver.server.internal.shared.report.MetricListener;
import dev.kvserver.server.internal.shared.report.SlowWatcher;
import dev.kvserver.server.internal.store.auth.TokenProvider;
import dev.kvserver.server.internal.store.snapshot.SnapshotMember;
import dev.kvserver.server.internal.store.storage.RocksStorage;
import dev.kvserver.server.internal.support.tls.TlsContext;
import dev.kvserver.server.options.AuthOptions;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.server.options.PortOptions;
import dev.kvserver.server.report.KvBackupStatus;
import dev.kvserver.server.report.KvClusterStatus;
import dev.kvserver.server.report.KvServerHealth;
import dev.kvserver.server.report.KvServerStatus;
import dev.kvserver.server.tls.TlsOptions;
import io.grpc.ServerInterceptor;
import org.jspecify.annotations.Nullable;

/**
 * An etcd server in this JVM. {@link #open} starts the server, which can then be used
 * through {@link #store()}. {@link #listen()} opens the port. {@link #drain()} and
 * {@link #stopListening()} close it, and it can be opened again. {@link #close()} stops
 * the server.
 * <p>
 * Thread-safe. Methods other than accessors block. They must not be called on threads of
 * the server.
 */
public final class KvServer implements AutoCloseable {

	private static final Duration PRELOAD_TIMEOUT = Duration.ofSeconds(10);

	private final ServerRuntime runtime;

	private KvServer(KvServerOptions options, DiskOptions disk) {
		this.runtime = new ServerRuntime(options, disk);
	}

	/**
	 * Opens the data, replays the log and starts the server without opening the port.
	 * @param options the options
	 * @return the server
	 * @throws dev.kvserver.server.failure.StorageException if the data directory cannot
	 * be used; the message contains the reason and what to do
	 * @throws IllegalArgumentException if the {@link MemoryPlan} does not fit
	 */
	public static KvServer open(KvServerOptions options) {
		ServerLibraries.require(options);
		return open(options, DiskOptions.DEFAULT);
	}

	static KvServer open(KvServerOptions options, DiskOptions disk) {
		MemoryPlan.check(options, "memoryBytes", "maxRequestBytes", "maxBufferedBytes");
		return new KvServer(options, disk.withBuild(disk.build().limitedTo(options.maxFormatLevel())));
	}

	/**
	 * Loads the classes that a server needs, so that the first one opens faster. For that
	 * purpose, an empty server in memory listens on a free port of the loopback interface
	 * for a moment. Blocks.
	 * @param durable whether to load RocksDB's native library, too, which servers with a
	 * data directory need
	 * @throws dev.kvserver.server.failure.StorageException if the library cannot be
	 * loaded
	 */
	@KvSpi
	public static void preload(boolean durable) {
		if (durable) {
			RocksStorage.loadLibrary();
		}
		preload(KvServerOptions.builder());
	}

	static void preload(KvServerOptions.Builder options) {
		InetSocketAddress address = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
		PortOptions port = PortOptions.builder().addresses(List.of(address)).build();
		// Loading the classes makes the put slow, which is no reason for a warning.
		options.slowApply(Duration.ofDays(1));
		try (KvServer server = open(options.port(port).memoryBytes(MemoryPlan.SMALL_BYTES).build())) {
			server.listen();
			server.store().put("key", ByteString.EMPTY, PRELOAD_TIMEOUT);
		}
	}

	/**
	 * Loads the keys for JSON web tokens, as the start of a server does. Blocks.
	 * @param options the options
	 * @throws IllegalArgumentException if a key cannot be used
	 */
	@KvSpi
	public static void verifyKeys(AuthOptions options) {
		TokenProvider.of(options, 0, () -> 0);
	}

	/**
	 * Loads the keys and certificates for TLS, as the start of a server does. Blocks.
	 * @param options the options
	 * @throws dev.kvserver.server.failure.TlsException if a key, certificate or
	 * revocation list cannot be used
	 */
	@KvSpi
	public static void verifyKeys(TlsOptions options) {
		TlsContext.open(options);
	}

	/**
	 * Whether a server can be a member of a cluster.
	 * @return {@code true} if the module {@code kv-server-raft} is on the class path
	 */
	@KvSpi
	public static boolean supportsClusters() {
		return ServerProvider.find(null).isPresent();
	}

	/**
	 * Returns the options.
	 * @return the options
	 */
	public KvServerOptions options() {
		return this.runtime.engine().options();
	}

	/**
	 * Returns the store, which does not use the network. With an autopilot, it passes
	 * calls to other members while this server has none that can serve them.
	 * @return the store; fails all calls after {@link #close()}
	 */
	public KvStore store() {
		return this.runtime.store();
	}

	/**
	 * Opens the port. If it was open before, the same port number is used again.
	 * @throws dev.kvserver.server.failure.PortException if the port cannot be opened; the
	 * message contains the address
	 * @throws IllegalStateException if the port is open or the server is closed
	 */
	public void listen() {
		listen(KvServerExtensions.NONE);
	}

	/**
	 * Opens the port like {@link #listen()}, with extensions of the application. If the
	 * application was still {@linkplain KvServerExtensions#starting() starting}, this has
	 * to be called again with all handlers and services.
	 * @param added the extensions
	 * @throws IllegalArgumentException if two services have the same name or two handlers
	 * the same path
	 */
	public void listen(KvServerExtensions added) {
		this.runtime.ports().listen(added);
	}

	/**
	 * Replaces the options by equal ones that refer to other objects, for example to the
	 * keys and certificates of an application context that was restarted. Takes effect
	 * when the port is opened the next time.
	 * @param same options that are equal to those of this server
	 * @throws IllegalArgumentException if they are not equal
	 */
	@KvSpi
	public void replaceOptions(KvServerOptions same) {
		this.runtime.replaceOptions(same);
	}

	/**
	 * Creates etcd's services for a gRPC server of the application, in addition to the
	 * client port.
	 * @param interceptors called in this order, after those of the other server
	 * @param authenticator determines the users of calls, {@code null} to use only tokens
	 * and certificates as in etcd
	 * @return the services, which can be used until they or the server are closed
	 */
	@KvSpi
	public KvGrpcServices grpcServices(List<? extends ServerInterceptor> interceptors,
			@Nullable KvAuthenticator authenticator) {
		AttachedServices services = this.runtime.ports().addServices(List.copyOf(interceptors), authenticator);
		return new KvGrpcServices(services, () -> this.runtime.ports().removeServices(services));
	}

	/**
	 * Sets the URLs at which other gRPC servers offer the {@link #grpcServices services}.
	 * The list of members has them after the client URLs of this server's own port.
	 * @param urls the URLs, which replace those of an earlier call; empty for none
	 */
	@KvSpi
	public void advertiseOtherServers(List<String> urls) {
		this.runtime.ports().advertiseOtherServers(urls);
	}

	/**
	 * Returns the addresses for gRPC.
	 * @return the addresses as configured, with real port numbers; unresolved
	 * @throws IllegalStateException if the port is not open
	 */
	public List<InetSocketAddress> addresses() {
		return this.runtime.ports().bound().all();
	}

	/**
	 * Returns the addresses that only serve HTTP/1.
	 * @return the addresses as configured, with real port numbers; unresolved
	 * @throws IllegalStateException if the port is not open
	 */
	public List<InetSocketAddress> httpAddresses() {
		return this.runtime.ports().bound().http();
	}

	/**
	 * Returns the addresses that only serve metrics and health.
	 * @return the addresses as configured, with real port numbers; unresolved
	 * @throws IllegalStateException if the port is not open
	 */
	public List<InetSocketAddress> metricsAddresses() {
		return this.runtime.ports().bound().metrics();
	}

	/**
	 * Returns the addresses for other members.
	 * @return the addresses in the order of the options, with real port numbers
	 * @throws IllegalStateException if there is no port for other members
	 */
	public List<SocketAddress> peerAddresses() {
		return this.runtime.ports().peerAddresses();
	}

	/**
	 * Returns the port number of the first address.
	 * @return from 1 to 65,535
	 * @throws IllegalStateException if the port is not open
	 */
	public int port() {
		return addresses().get(0).getPort();
	}

	/**
	 * Returns the operations on the cluster and its members.
	 * @return the operations, which fail after {@link #close()}
	 */
	public KvAdmin admin() {
		return new KvAdmin(this.runtime.admin());
	}

	/**
	 * Returns the controls for tests.
	 * @return the controls, which can be used until {@link #close()}
	 */
	@KvSpi
	public KvTestControls controls() {
		return new KvTestControls(this.runtime.engine()::require, this.runtime.ports()::cutConnections);
	}

	/**
	 * Returns the health of the server.
	 * @return the health
	 */
	public KvServerHealth health() {
		return this.runtime.status().health();
	}

	/**
	 * Checks that this member of a cluster did not have to leave it, for example because
	 * another process has its identity. This can only be known when the members have
	 * connected. A release that does not support the format level of the cluster is
	 * refused with an exception that names both releases.
	 * @throws dev.kvserver.server.internal.shared.failure.MembershipException if it had
	 * to; the server then rejects all calls until it is closed
	 */
	@KvSpi
	public void requireMember() {
		RuntimeException exclusion = this.runtime.status().exclusion();
		if (exclusion != null) {
			throw exclusion;
		}
	}

	/**
	 * Whether the name of this member is in the log, so that other members list it. Any
	 * thread; does not block.
	 * @return {@code false} before that, and while the server is closed or being reopened
	 */
	@KvSpi
	public boolean hasJoined() {
		return this.runtime.engine().read((current) -> current.membership().hasRun(current.data().memberId()), false);
	}

	/**
	 * Adds a listener for changes of {@link KvServerHealth#live()}.
	 * @param listener called with the new value on a thread of the server; must not block
	 * @return removes the listener
	 */
	@KvSpi
	public Runnable onLiveChange(Consumer<Boolean> listener) {
		return this.runtime.engine().liveness().onChange(listener);
	}

	/**
	 * Adds a listener for changes of the leader of the cluster
	 * ({@link KvServerStatus#leaderId()}, or {@link KvClusterStatus#leaderId()} on a
	 * replica that is not a member). The leader of a single server only changes while it
	 * is reopened.
	 * @param listener called after a change, on a thread that applies writes; must not
	 * block or read the status
	 * @return removes the listener
	 */
	public Runnable onLeaderChange(Runnable listener) {
		return this.runtime.engine().onLeaderChange(listener);
	}

	/**
	 * Reloads keys and certificates for new connections. Existing connections are not
	 * affected. Has no effect if the port is closed, since they are loaded when it is
	 * opened, or if it does not use TLS.
	 * @throws dev.kvserver.server.failure.TlsException if they cannot be used; the
	 * current ones stay in use
	 */
	public void reloadTls() {
		this.runtime.ports().reloadTls();
	}

	/**
	 * Returns the same metrics as {@code /metrics}. Any thread; can block on the disk.
	 * @return the metrics sorted by name; empty while the server is closed, being
	 * reopened or not a member. Counters start at 0 again after it was reopened
	 */
	@KvSpi
	public List<MetricFamily> metrics() {
		return this.runtime.metrics();
	}

	/**
	 * Returns a single metric, which is faster than {@link #metrics()}. Any thread; can
	 * block on the disk.
	 * @param name the name of the metric
	 * @return the metric, {@code null} if it does not exist or the server is closed or
	 * being reopened
	 */
	@KvSpi
	public @Nullable MetricFamily metric(String name) {
		Optional<MetricFamily> family = this.runtime.engine()
			.read((current) -> Optional.ofNullable(current.metrics().registry().gather(name)), Optional.empty());
		return (family.isEmpty() && health().readable()) ? this.runtime.ports().metricsWithoutEngine().gather(name)
				: family.orElse(null);
	}

	/**
	 * Passes each duration and size that is measured from now on to a listener, also
	 * after the server was reopened.
	 * @param listener the listener
	 * @return a function that removes the listener
	 */
	@KvSpi
	public Runnable addMetricListener(MetricListener listener) {
		return this.runtime.ports().addMetricListener(listener);
	}

	/**
	 * Returns the current status. Any thread; can block on the disk.
	 * @return the status
	 * @throws IllegalStateException if the server is closed or being reopened, or is a
	 * replica that is not a member, see {@link #cluster()}
	 */
	public KvServerStatus status() {
		return this.runtime.engine()
			.read((current) -> StatusReader.read(current, options(), this.runtime.ports().clientUrls()));
	}

	/**
	 * Returns the active format level and the releases that the members run, also on a
	 * replica that is not a member. Any thread; does not block.
	 * @return the status
	 */
	@KvSpi
	public KvFormatStatus formats() {
		return this.runtime.status().formats();
	}

	/**
	 * Returns the memory plan and its use, also on a replica that is not a member. Any
	 * thread; does not block.
	 * @return the plan and its use
	 */
	@KvSpi
	public KvMemoryStatus memory() {
		return this.runtime.ports().memory();
	}

	/**
	 * Returns the cluster as the autopilot sees it, also on a replica that is not a
	 * member. Any thread; does not block.
	 * @return the status, {@code null} without autopilot
	 */
	public @Nullable KvClusterStatus cluster() {
		return this.runtime.status().cluster();
	}

	/**
	 * Returns the state of the backups. Any thread; does not block.
	 * @return the state; {@code null} without backups, and while the server is closed,
	 * being reopened or not a member
	 */
	public @Nullable KvBackupStatus backupStatus() {
		Engine current = this.runtime.engine().get();
		return (current != null) ? current.backupStatus() : null;
	}

	/**
	 * Returns the watchers that are furthest behind. Any thread; does not block.
	 * @param max the maximum number of watchers, above 0
	 * @return the watchers, the slowest first; empty if the server is closed or being
	 * reopened
	 */
	@KvSpi
	public CompletableFuture<List<SlowWatcher>> slowestWatchers(int max) {
		Engine current = this.runtime.engine().get();
		return (current != null) ? CurrentKvStore.completedBy(this.runtime.callbacks(), current.watches().slowest(max))
				: CompletableFuture.completedFuture(List.of());
	}

	/**
	 * Saves a snapshot of the current data to a file, as {@code etcdctl snapshot save}
	 * does, and verifies the file. Writes continue meanwhile. Blocks until the file is
	 * complete.
	 * @param target the file, which must not exist; it is not created if saving fails
	 * @return the snapshot
	 * @throws IOException if the file cannot be written
	 * @throws dev.kvserver.server.failure.RestoreException if the verification fails
	 * @throws IllegalStateException if the server is closed or being reopened, or is a
	 * member that has not caught up with a leader since its start, and does not within
	 * the timeout of a request
	 * @throws java.util.concurrent.CancellationException if the server is closed
	 * meanwhile
	 */
	public KvSnapshot saveSnapshot(Path target) throws IOException {
		Engine current = this.runtime.engine().require();
		awaitCatchUp(current);
		SnapshotMember member = current.snapshotMember(options(), this.runtime.ports().clientUrls());
		long revision = current.store().view().revision();
		SnapshotSave.save(current.data().storage(), member, target, () -> this.runtime.engine().get() != current);
		return new FileRecords.KvSnapshot(target, Files.size(target), revision);
	}

	private static void awaitCatchUp(Engine engine) {
		CompletableFuture<Boolean> open = new CompletableFuture<>();
		engine.gate().await(ReadBarrier.Reader.of(() -> open.complete(true), (failure) -> open.complete(false)));
		if (!open.join()) {
			throw new IllegalStateException("This member has not caught up with a leader since its start");
		}
	}

	/**
	 * Prepares to close the port. Clients receive a GOAWAY, new calls are rejected,
	 * streams end with {@code etcdserver: server stopped}, and active unary calls can
	 * finish within the grace period. Has no effect if the port is closed.
	 * @throws InterruptedException if interrupted while waiting
	 */
	public void drain() throws InterruptedException {
		this.runtime.ports().drain();
	}

	/**
	 * Closes the port and all its connections. Has no effect if it is closed.
	 */
	public void stopListening() {
		this.runtime.ports().stopListening();
	}

	/**
	 * Closes the port and stops the server. Closing again has no effect.
	 */
	@Override
	public void close() {
		this.runtime.close();
	}

}
