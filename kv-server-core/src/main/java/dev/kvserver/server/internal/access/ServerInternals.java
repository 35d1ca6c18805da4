package dev.kvserver.server.internal.access;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

import com.google.protobuf.ByteString;
import dev.kvserver.server.KvServer;
import dev.kvserver.server.extension.KvAuthenticator;
import dev.kvserver.server.internal.engine.Engine;
import dev.kvserver.server.internal.engine.runtime.ServerProvider;
import dev.kvserver.server.internal.engine.runtime.ServerRuntime;
import dev.kvserver.server.internal.engine.serving.AttachedServices;
import dev.kvserver.server.internal.engine.supervision.CurrentKvStore;
import dev.kvserver.server.internal.shared.extension.HttpModules;
import dev.kvserver.server.internal.shared.options.MemoryPlan;
import dev.kvserver.server.internal.shared.report.KvFormatStatus;
import dev.kvserver.server.internal.shared.report.KvMemoryStatus;
import dev.kvserver.server.internal.shared.report.MetricFamily;
import dev.kvserver.server.internal.shared.report.MetricListener;
import dev.kvserver.server.internal.shared.report.SlowWatcher;
import dev.kvserver.server.internal.store.auth.TokenProvider;
import dev.kvserver.server.internal.store.storage.RocksStorage;
import dev.kvserver.server.internal.support.loop.CallbackThreads;
import dev.kvserver.server.internal.support.tls.TlsContext;
import dev.kvserver.server.options.AuthOptions;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.server.options.PortOptions;
import dev.kvserver.server.report.KvServerHealth;
import dev.kvserver.server.tls.TlsOptions;
import io.grpc.ServerInterceptor;
import org.jspecify.annotations.Nullable;

/**
 * Gives the other modules of this project access to a {@link KvServer} beyond its public
 * API. Thread-safe.
 */
public final class ServerInternals {

	private static final Duration PRELOAD_TIMEOUT = Duration.ofSeconds(10);

	private final ServerRuntime runtime;

	private ServerInternals(ServerRuntime runtime) {
		this.runtime = runtime;
	}

	/** Returns the internals of a server. Does not block. */
	public static ServerInternals of(KvServer server) {
		return new ServerInternals(server.unwrap(ServerRuntime.class));
	}

	/**
	 * Creates a thread pool for the short, possibly blocking tasks of another gRPC
	 * server. Idle threads time out. The pool is never shut down, since that server's
	 * event loop would then have to run the last callbacks of its calls.
	 */
	public static Executor newCallThreads() {
		return new CallbackThreads("kv-grpc", Integer.MAX_VALUE);
	}

	/**
	 * Loads the classes that a server needs, so that the first server opens faster. To do
	 * so, it briefly runs an empty in-memory server on a free loopback port. Blocks.
	 * @param durable whether to load RocksDB's native library, too, which servers with a
	 * data directory need
	 * @throws dev.kvserver.server.failure.StorageException if the library cannot be
	 * loaded
	 */
	public static void preload(boolean durable) {
		if (durable) {
			RocksStorage.loadLibrary();
		}
		preload(KvServerOptions.builder());
	}

	/** Runs a server with the options for a moment. Blocks. */
	public static void preload(KvServerOptions.Builder options) {
		InetSocketAddress address = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
		PortOptions port = PortOptions.builder().addresses(List.of(address)).build();
		// Loading the classes makes the put slow, which is no reason for a warning.
		options.slowApply(Duration.ofDays(1));
		try (KvServer server = KvServer.open(options.port(port).memoryBytes(MemoryPlan.SMALL_BYTES).build())) {
			server.listen();
			server.store().put("key", ByteString.EMPTY, PRELOAD_TIMEOUT);
		}
	}

	/**
	 * Loads the keys for JSON web tokens, as a server does at startup. Blocks.
	 * @param options the options
	 * @throws IllegalArgumentException if a key cannot be used
	 */
	public static void verifyKeys(AuthOptions options) {
		TokenProvider.of(options, 0, () -> 0);
	}

	/**
	 * Loads the keys and certificates for TLS, as a server does at startup. Blocks.
	 * @param options the options
	 * @throws dev.kvserver.server.failure.TlsException if a key, certificate or
	 * revocation list cannot be used
	 */
	public static void verifyKeys(TlsOptions options) {
		TlsContext.open(options);
	}

	/**
	 * Whether a server can be a member of a cluster.
	 * @return {@code true} if the module {@code kv-server-raft} is on the class path
	 */
	public static boolean supportsClusters() {
		return ServerProvider.find(null).isPresent();
	}

	/**
	 * Replaces the options by equal ones that refer to other objects, for example to the
	 * keys and certificates of an application context that was restarted. Takes effect
	 * when the port is opened the next time.
	 * @param same options that are equal to this server's options
	 * @throws IllegalArgumentException if they are not equal
	 */
	public void replaceOptions(KvServerOptions same) {
		this.runtime.replaceOptions(same);
	}

	/**
	 * Creates etcd's services for a gRPC server of the application, in addition to the
	 * client port.
	 * @param interceptors called in this order, after those of the other server
	 * @param authenticator determines the users of calls, {@code null} to use only tokens
	 * and certificates as in etcd
	 * @param onCallerThread whether the interceptors may block the thread on which the
	 * other server delivers a unary call, which saves a thread switch. Responses are
	 * never passed to the interceptors on one of this server's non-blocking threads
	 * @return the services, which can be used until they or the server are closed
	 */
	public ServiceDefinitions grpcServices(List<? extends ServerInterceptor> interceptors,
			@Nullable KvAuthenticator authenticator, boolean onCallerThread) {
		AttachedServices services = this.runtime.ports()
			.addServices(List.copyOf(interceptors), authenticator, onCallerThread);
		return new ServiceDefinitions(services, () -> this.runtime.ports().removeServices(services));
	}

	/**
	 * Sets the URLs at which other gRPC servers offer the {@link #grpcServices services}.
	 * The member list shows them after the client URLs of this server's own port.
	 * @param urls the URLs, which replace those of an earlier call; empty for none
	 */
	public void advertiseOtherServers(List<String> urls) {
		this.runtime.ports().advertiseOtherServers(urls);
	}

	/**
	 * Sets the HTTP content that the client port serves for other modules. Takes effect
	 * when the port is next opened.
	 */
	public void setHttpModules(HttpModules modules) {
		this.runtime.ports().setHttpModules(modules);
	}

	/**
	 * Returns the controls for tests.
	 * @return the controls, which can be used until {@link KvServer#close()}
	 */
	public KvTestControls controls() {
		return new KvTestControls(this.runtime.engine()::require, this.runtime.ports()::cutConnections);
	}

	/**
	 * Checks that this member has not been excluded from its cluster, for example because
	 * another process has the same identity. An exclusion is only detected once the
	 * members have connected. If this release does not support the cluster's format
	 * level, the exception names both releases.
	 * @throws dev.kvserver.server.internal.shared.failure.MembershipException if the
	 * member was excluded; the server then rejects all calls until it is closed
	 */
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
	public boolean hasJoined() {
		return this.runtime.engine().read((current) -> current.membership().hasRun(current.data().memberId()), false);
	}

	/**
	 * Adds a listener for changes of {@link KvServerHealth#live()}.
	 * @param listener called with the new value on a thread of the server; must not block
	 * @return a callback that removes the listener
	 */
	public Runnable onLiveChange(Consumer<Boolean> listener) {
		return this.runtime.engine().liveness().onChange(listener);
	}

	/**
	 * Returns the same metrics as {@code /metrics}. Any thread; can block on the disk.
	 * @return the metrics sorted by name; empty while the server is closed, being
	 * reopened or not a member. Counters start at 0 again after it was reopened
	 */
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
	public @Nullable MetricFamily metric(String name) {
		Optional<MetricFamily> family = this.runtime.engine()
			.read((current) -> Optional.ofNullable(current.metrics().registry().gather(name)), Optional.empty());
		return (family.isEmpty() && this.runtime.status().health().readable())
				? this.runtime.ports().metricsWithoutEngine().gather(name) : family.orElse(null);
	}

	/**
	 * Passes each duration and size that is measured from now on to a listener, even
	 * after the server is reopened.
	 * @param listener the listener
	 * @return a function that removes the listener
	 */
	public Runnable addMetricListener(MetricListener listener) {
		return this.runtime.ports().addMetricListener(listener);
	}

	/**
	 * Returns the active format level and the releases that the members run. Also works
	 * on a forwarding instance. Any thread; does not block.
	 * @return the status
	 */
	public KvFormatStatus formats() {
		return this.runtime.status().formats();
	}

	/**
	 * Returns the memory plan and its use. Also works on a forwarding instance. Any
	 * thread; does not block.
	 * @return the plan and its use
	 */
	public KvMemoryStatus memory() {
		return this.runtime.ports().memory();
	}

	/**
	 * Returns the watchers that are furthest behind. Any thread; does not block.
	 * @param max the maximum number of watchers, above 0
	 * @return the watchers, the slowest first; empty if the server is closed or being
	 * reopened
	 */
	public CompletableFuture<List<SlowWatcher>> slowestWatchers(int max) {
		Engine current = this.runtime.engine().get();
		return (current != null) ? CurrentKvStore.completedBy(this.runtime.callbacks(), current.watches().slowest(max))
				: CompletableFuture.completedFuture(List.of());
	}

}
