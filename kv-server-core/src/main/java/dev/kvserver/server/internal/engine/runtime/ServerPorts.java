package dev.kvserver.server.internal.engine.runtime;

import java.net.SocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import java.util.stream.Stream;

import dev.kvserver.server.extension.KvAuthenticator;
import dev.kvserver.server.extension.KvServerExtensions;
import dev.kvserver.server.internal.engine.Engine;
import dev.kvserver.server.internal.engine.EngineListener;
import dev.kvserver.server.internal.engine.serving.AttachedServices;
import dev.kvserver.server.internal.engine.serving.ClientPort;
import dev.kvserver.server.internal.engine.serving.ListenAddresses;
import dev.kvserver.server.internal.engine.serving.MemoryUse;
import dev.kvserver.server.internal.engine.supervision.CurrentEngine;
import dev.kvserver.server.internal.shared.extension.HttpModules;
import dev.kvserver.server.internal.shared.options.MemoryPlan;
import dev.kvserver.server.internal.shared.report.KvMemoryStatus;
import dev.kvserver.server.internal.shared.report.MetricListener;
import dev.kvserver.server.internal.support.metrics.MetricRegistry;
import dev.kvserver.server.internal.transport.port.KvPort;
import dev.kvserver.server.options.PortAddress.Serves;
import dev.kvserver.server.options.PortOptions;
import io.grpc.ServerInterceptor;
import org.jspecify.annotations.Nullable;

/**
 * A server's entry points: the client port, which is reopened with each engine, the
 * services for the application's gRPC servers, and the peer port. Thread-safe. Methods
 * may block unless they say otherwise.
 */
public final class ServerPorts implements EngineListener {

	private final CurrentEngine engine;

	private final Supplier<StoreServer> server;

	private final Object lock;

	private volatile @Nullable ClientPort port;

	/**
	 * The extensions of the open port; {@code null} if the port is closed or draining.
	 * Guarded by the lock.
	 */
	private @Nullable KvServerExtensions extensions;

	private volatile HttpModules httpModules = HttpModules.NONE;

	/**
	 * The addresses that were last bound, so that the port is reopened with the same port
	 * numbers. Written under the lock.
	 */
	private volatile @Nullable ListenAddresses bound;

	/** Whether the port should be open. Written under the lock. */
	private volatile boolean listening;

	/** The services for gRPC servers of the application. */
	private final List<AttachedServices> grpcServices = new CopyOnWriteArrayList<>();

	/** The client URLs of the application's gRPC servers. Written under the lock. */
	private volatile List<String> otherUrls = List.of();

	/** The metrics of a replica that is not a member, while its port is closed. */
	private final MetricRegistry replicaMetrics = new MetricRegistry();

	/** Guarded by the lock. */
	private final List<MetricListener> metricListeners = new ArrayList<>();

	/**
	 * Pending while the port is temporarily closed to replace the engine. Guarded by the
	 * lock.
	 */
	private CompletableFuture<Boolean> reopened = CompletableFuture.completedFuture(true);

	/** The peer port, or {@code null} if no other member can connect. */
	private volatile @Nullable KvPort peerPort;

	/**
	 * The {@code server} supplier is not called until a port is opened or services are
	 * added.
	 */
	ServerPorts(CurrentEngine engine, Supplier<StoreServer> server, Object lock) {
		this.engine = engine;
		this.server = server;
		this.lock = lock;
	}

	/**
	 * Opens the client port. If it was already opened while the application was starting,
	 * adds the application's complete extensions instead.
	 */
	public void listen(KvServerExtensions added) {
		synchronized (this.lock) {
			boolean starting = this.extensions != null && this.extensions.starting();
			if (this.listening && !starting) {
				throw new IllegalStateException("The port is open");
			}
			if (!this.listening) {
				openPort(awaitEngine(), added);
			}
			else if (this.port != null) {
				this.port.complete(added);
			}
			this.extensions = added;
			this.listening = true;
		}
	}

	private @Nullable Engine awaitEngine() {
		return (this.server.get().needsEngine() || this.engine.isClosed()) ? this.engine.await() : this.engine.get();
	}

	private void openPort(@Nullable Engine on, KvServerExtensions added) {
		ListenAddresses before = this.bound;
		PortOptions port = this.engine.options().port();
		ClientPort next = new ClientPort(this.engine.options(), (before != null) ? before.in(port) : port, added,
				this.httpModules, (urls) -> this.server.get().backend(on, added, () -> withOtherUrls(urls.get())));
		replicaMetrics(next).setListeners(this.metricListeners);
		next.open();
		this.bound = new ListenAddresses(next.addresses(Serves.ALL), next.addresses(Serves.HTTP),
				next.addresses(Serves.METRICS));
		this.port = next;
		this.reopened.complete(true);
	}

	/**
	 * Creates services for one of the application's gRPC servers. They are attached to
	 * each new engine.
	 */
	public AttachedServices addServices(List<ServerInterceptor> added, @Nullable KvAuthenticator authenticator,
			boolean onCallerThread) {
		synchronized (this.lock) {
			AttachedServices services = this.server.get()
				.services(added, authenticator, onCallerThread, this::clientUrls);
			Engine current = awaitEngine();
			if (current != null) {
				services.attach(current);
			}
			this.grpcServices.add(services);
			return services;
		}
	}

	/** Closes services that {@link #addServices} has created. */
	public void removeServices(AttachedServices services) {
		synchronized (this.lock) {
			this.grpcServices.remove(services);
			services.close();
		}
	}

	/** Sets what the client port serves for other modules when it is next opened. */
	public void setHttpModules(HttpModules modules) {
		this.httpModules = modules;
	}

	/** Sets the client URLs of the gRPC servers of the application. */
	public void advertiseOtherServers(List<String> urls) {
		synchronized (this.lock) {
			this.otherUrls = List.copyOf(urls);
			if (this.port != null) {
				this.port.advertise();
			}
			this.grpcServices.forEach(AttachedServices::advertise);
		}
	}

	/** Returns the addresses of the client port, which must be open. */
	public ListenAddresses bound() {
		ListenAddresses addresses = this.bound;
		if (!this.listening || addresses == null) {
			throw new IllegalStateException("The port is not open");
		}
		return addresses;
	}

	/** Returns the client URLs, even if there is no engine. Does not block. */
	public List<String> clientUrls() {
		ClientPort current = this.port;
		return withOtherUrls((current != null) ? current.advertisedUrls() : this.engine.options().advertisedUrls());
	}

	private List<String> withOtherUrls(List<String> own) {
		return Stream.concat(own.stream(), this.otherUrls.stream()).toList();
	}

	/** Sets the port for other members, which its owner opens and closes. */
	public void setPeerPort(KvPort opened) {
		this.peerPort = opened;
	}

	/** Returns the addresses of the port for other members, which must exist. */
	public List<SocketAddress> peerAddresses() {
		KvPort peers = this.peerPort;
		if (peers == null) {
			throw new IllegalStateException("The port is not open");
		}
		return peers.addresses();
	}

	/**
	 * Replaces the peer port's keys and certificates with the ones in the current
	 * options.
	 */
	void replacePeerTls() {
		KvPort peers = this.peerPort;
		if (peers != null) {
			peers.replaceTls(this.engine.options().cluster().port().tls());
		}
	}

	/** Loads the keys and certificates of both ports again. */
	public void reloadTls() {
		try {
			KvPort peers = this.peerPort;
			if (peers != null) {
				peers.reloadTls();
			}
		}
		finally {
			ClientPort current = this.port;
			if (current != null) {
				current.reloadTls();
			}
		}
	}

	/** Closes all connections of clients without notice. Does not block. */
	public void cutConnections() {
		ClientPort current = this.port;
		if (current != null) {
			current.cutConnections();
		}
	}

	/** Returns the memory plan and its use. Does not block. */
	public KvMemoryStatus memory() {
		return MemoryUse.read(MemoryPlan.of(this.engine.options()), this.engine.get(), this.port, this.peerPort);
	}

	/** Returns the metrics of a server that has no engine. Does not block. */
	public MetricRegistry metricsWithoutEngine() {
		return replicaMetrics(this.port);
	}

	private MetricRegistry replicaMetrics(@Nullable ClientPort open) {
		MetricRegistry portMetrics = (open != null) ? open.ownMetrics() : null;
		return (portMetrics != null) ? portMetrics : this.replicaMetrics;
	}

	/**
	 * Adds a listener to the current metrics and to the metrics of all later engines.
	 * Returns a function that removes it.
	 */
	public Runnable addMetricListener(MetricListener listener) {
		changeMetricListeners(() -> this.metricListeners.add(listener));
		return () -> changeMetricListeners(() -> this.metricListeners.remove(listener));
	}

	private void changeMetricListeners(Runnable change) {
		synchronized (this.lock) {
			change.run();
			Engine current = this.engine.get();
			MetricRegistry metrics = (current != null) ? current.metrics().registry() : replicaMetrics(this.port);
			metrics.setListeners(this.metricListeners);
		}
	}

	/** Rejects new calls of clients, and waits for the active ones. */
	public void drain() throws InterruptedException {
		synchronized (this.lock) {
			// If the engine is reopened from now on, the port stays closed.
			this.extensions = null;
		}
		drainUntilReopened();
	}

	/** Like {@link #drain()}, but the port opens again with the next engine. */
	public void drainUntilReopened() throws InterruptedException {
		ClientPort current;
		synchronized (this.lock) {
			current = this.port;
		}
		if (current != null) {
			current.drain(this.engine.options().shutdownGrace());
		}
	}

	/** Closes the client port and its connections. */
	public void stopListening() {
		synchronized (this.lock) {
			this.extensions = null;
			this.listening = false;
			this.reopened.complete(true);
			closePort();
		}
	}

	private void closePort() {
		ClientPort current = this.port;
		this.port = null;
		if (current != null) {
			current.close();
		}
	}

	@Override
	public void attach(Engine next) {
		next.metrics().registry().setListeners(this.metricListeners);
		if (this.extensions != null) {
			openPort(next, this.extensions);
		}
		this.grpcServices.forEach((services) -> services.attach(next));
	}

	@Override
	public void detach() {
		try {
			keepJvmRunning();
		}
		finally {
			closePort();
			this.grpcServices.forEach(AttachedServices::detach);
		}
	}

	/**
	 * Keeps the JVM alive while the port is closed, since the port's thread may be the
	 * only non-daemon thread.
	 */
	private void keepJvmRunning() {
		if (this.port != null) {
			this.reopened = new CompletableFuture<>();
			Thread waiting = new Thread(this.reopened::join, "kv-reopening");
			waiting.setDaemon(false);
			waiting.start();
		}
	}

	@Override
	public void removed() {
		if (this.extensions != null && !this.server.get().needsEngine()) {
			openPort(null, this.extensions);
		}
	}

}
