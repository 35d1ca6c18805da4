package dev.kvserver.server.internal.transport.port;

import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.UnixDomainSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;

import dev.kvserver.server.failure.PortException;
import dev.kvserver.server.internal.shared.options.MemoryPlan;
import dev.kvserver.server.internal.shared.options.MemoryShare;
import dev.kvserver.server.internal.support.memory.ClientMemoryLimiter;
import dev.kvserver.server.internal.support.metrics.CallMetrics;
import dev.kvserver.server.internal.transport.http.HttpRoutes;
import dev.kvserver.server.internal.transport.http2.Http2Limits;
import dev.kvserver.server.internal.transport.http2.Http2Memory;
import dev.kvserver.server.options.KeepaliveOptions;
import dev.kvserver.server.options.PortAddress;
import dev.kvserver.server.options.PortAddress.Serves;
import dev.kvserver.server.options.PortOptions;
import dev.kvserver.server.tls.TlsOptions;
import io.grpc.Attributes;
import io.grpc.MethodDescriptor;
import io.grpc.ServerInterceptor;
import io.grpc.ServerInterceptors;
import io.grpc.ServerServiceDefinition;
import org.jspecify.annotations.Nullable;

/**
 * A listening port for gRPC and HTTP/1, on one or more addresses.
 * <p>
 * To stop without losing a call, first call {@link #shutdown()}, and end the streams that
 * do not end by themselves. Then call {@link #awaitDrained(Duration)} and
 * {@link #close()}. Calling only {@code close()} is safe, but cancels all calls.
 * Thread-safe, but must not be called on the port's own threads, which run the handlers.
 * A method that waits for these threads would never return.
 */
public final class KvPort implements AutoCloseable {

	/**
	 * The common name in the client's verified certificate. The value is empty if the
	 * certificate has no common name. The attribute is absent if the client has no
	 * certificate.
	 */
	public static final Attributes.Key<String> COMMON_NAME = Attributes.Key
		.create("dev.kvserver.server.internal.transport.port.KvPort.COMMON_NAME");

	/**
	 * How long {@link #close()} waits for services to be notified that their calls were
	 * cancelled.
	 */
	private static final int CLOSE_WAIT_MILLIS = 500;

	private static final int MIN_PEER_CONNECTIONS = 128;

	private final PortRole use;

	private final PortOptions options;

	private final HttpRoutes routes;

	private final GrpcMethods methods;

	private final Http2Memory memory;

	private final ClientMemoryLimiter memoryLimiter;

	private volatile Runnable onFailure = () -> {
	};

	private final Object lock = new Object();

	/** Written under the lock, once by {@link #start()} and once by {@link #close()}. */
	private volatile @Nullable Running running;

	/** Guarded by the lock. */
	private boolean started;

	/**
	 * Creates the port without opening it.
	 * @param options the addresses and the limits
	 * @param routes the HTTP routes
	 * @param services the gRPC services, including their interceptors
	 * @param calls the metrics of all calls
	 * @param memory counts requests and responses in transit
	 * @param memoryLimiter counts the memory of open connections, calls and watchers
	 * @throws IllegalArgumentException if two services have the same name
	 */
	public KvPort(PortOptions options, HttpRoutes routes, List<ServerServiceDefinition> services, CallMetrics calls,
			Http2Memory memory, ClientMemoryLimiter memoryLimiter) {
		this(PortRole.CLIENTS, options, routes, services, calls, memory, memoryLimiter);
	}

	private KvPort(PortRole use, PortOptions options, HttpRoutes routes, List<ServerServiceDefinition> services,
			CallMetrics calls, Http2Memory memory, ClientMemoryLimiter memoryLimiter) {
		this.memoryLimiter = memoryLimiter;
		this.use = use;
		this.options = options;
		this.routes = routes;
		this.methods = new GrpcMethods(services, calls);
		this.memory = memory;
	}

	/**
	 * Creates the peer port without opening it. Its calls and memory are counted
	 * separately from the client port's. Callers count as unauthenticated until a service
	 * accepts them.
	 * @param options the addresses and the limits
	 * @param routes the HTTP routes
	 * @param plan the memory of the server
	 * @return the port, without gRPC services
	 */
	public static KvPort forPeers(PortOptions options, HttpRoutes routes, MemoryPlan plan) {
		int connections = options.maxConnections();
		// Both ports together must leave enough file descriptors for the store.
		int maxConnections = (connections > 0) ? Math.max(MIN_PEER_CONNECTIONS, connections / 4) : 0;
		return new KvPort(PortRole.PEERS, options, routes, List.of(), new CallMetrics(false), Http2Memory.ofPeers(plan),
				new ClientMemoryLimiter(plan.bytes(MemoryShare.PEER_OPEN), maxConnections, () -> true));
	}

	/**
	 * Adds interceptors to services.
	 * @param services the services
	 * @param interceptors invoked in this order for every call to a known method
	 * @return the services with their interceptors
	 */
	public static List<ServerServiceDefinition> intercept(List<ServerServiceDefinition> services,
			List<? extends ServerInterceptor> interceptors) {
		List<ServerInterceptor> all = List.copyOf(interceptors);
		return services.stream().map((service) -> ServerInterceptors.interceptForward(service, all)).toList();
	}

	/**
	 * Whether calls to a method complete without waiting for another client. A lock or a
	 * campaign can wait indefinitely, and so can a method that the application defines.
	 */
	public static boolean isShortLived(MethodDescriptor<?, ?> method) {
		return method.getType() == MethodDescriptor.MethodType.UNARY
				&& method.getFullMethodName().startsWith("etcdserverpb.");
	}

	/**
	 * Returns the memory that is in use. May be called from any thread, and does not
	 * block.
	 */
	public Usage usage() {
		return new Usage(this.memory.budget().bytes(), this.memory.requestBytes(), this.memoryLimiter.bytes());
	}

	/**
	 * Sets the listener that is notified when a thread that serves connections terminates
	 * unexpectedly. Call this method before the port is opened.
	 * @param listener runs on the terminating thread; must not allocate memory
	 */
	public void onFailure(Runnable listener) {
		this.onFailure = listener;
	}

	/**
	 * Reports unknown gRPC methods as unavailable until {@link #complete} is called.
	 */
	public void expectMore() {
		this.methods.expectMore();
	}

	/**
	 * Adds the remaining gRPC services. The port may be open.
	 * @param services the services, including their interceptors
	 * @throws IllegalArgumentException if a service with the same name exists
	 */
	public void complete(List<ServerServiceDefinition> services) {
		this.methods.complete(services);
	}

	/**
	 * Opens the port. Blocks until it accepts connections.
	 * @throws PortException if it cannot be opened; the message contains the address and
	 * the reason
	 * @throws dev.kvserver.server.failure.TlsException if keys or certificates cannot be
	 * used
	 * @throws IllegalStateException if it was started before
	 */
	public void start() {
		synchronized (this.lock) {
			if (this.started) {
				throw new IllegalStateException("The port was started before");
			}
			this.started = true;
			PortTls tls = tls();
			EventLoops loops = new EventLoops(this.options, this.use, this.onFailure);
			Connections connections = new Connections(this.options, limits(), this.methods, this.memoryLimiter,
					loops.acceptor().next());
			Sockets sockets = new Sockets();
			try {
				open(sockets, new PortServer(loops, connections, this.options, tls), loops);
				this.running = new Running(sockets, loops, connections, tls);
			}
			catch (RuntimeException ex) {
				sockets.close();
				close(loops, tls);
				throw ex;
			}
		}
	}

	private void open(Sockets sockets, PortServer server, EventLoops loops) {
		HttpRoutes beside = this.options.servesHttpBesideGrpc() ? this.routes : null;
		HttpRoutes metrics = this.options.servesOnlyMetrics() ? this.routes.forMetricsAndVersion()
				: this.routes.forMetrics();
		for (PortAddress listenAddress : this.options.listenAddresses()) {
			if (listenAddress.address() instanceof UnixDomainSocketAddress file) {
				UnixSocket.prepare(file.getPath(), loops);
			}
			sockets.add(listenAddress, server.open(listenAddress, switch (listenAddress.serves()) {
				case ALL -> beside;
				case HTTP -> this.routes;
				case METRICS -> metrics;
			}));
		}
	}

	private Http2Limits limits() {
		PortOptions set = this.options;
		KeepaliveOptions keepalive = set.keepalive();
		return new Http2Limits(set.windowBytes(), set.maxMetadataBytes(), set.maxConcurrentStreams(), set.maxResets(),
				this.use == PortRole.PEERS, keepalive.permitTime().toNanos(), keepalive.permitWithoutCalls(),
				keepalive.time().toNanos(), keepalive.timeout().toNanos(), keepalive.connectionMaxAge().toNanos(),
				keepalive.connectionGracePeriod().toNanos(), keepalive.connectionMaxIdleTime().toNanos(),
				set.handshakeTimeout().toNanos(), this.memory);
	}

	private @Nullable PortTls tls() {
		TlsOptions wanted = this.options.tls();
		// A member may have TLS keys only for its outbound connections.
		boolean unused = this.use == PortRole.PEERS
				&& this.options.listenAddresses().stream().noneMatch(this.options::acceptsTls);
		return (wanted != null && !unused) ? new PortTls(wanted, this.options.handshakeTimeout().toNanos(), this.use)
				: null;
	}

	private static void close(EventLoops loops, @Nullable PortTls tls) {
		loops.close();
		if (tls != null) {
			tls.close();
		}
	}

	/**
	 * Reloads keys and certificates. Open connections keep using the previous ones. Does
	 * nothing if the port is not open or does not use TLS. Blocks.
	 * @throws dev.kvserver.server.failure.TlsException if they cannot be used; the
	 * previous ones are kept
	 */
	public void reloadTls() {
		Running current = this.running;
		PortTls tls = (current != null) ? current.tls() : null;
		if (tls != null) {
			tls.reload();
		}
	}

	/**
	 * Replaces the TLS options with equivalent ones. Later reloads read the keys and
	 * certificates from the new options. Has no effect without TLS.
	 * @param same the options
	 */
	public void replaceTls(@Nullable TlsOptions same) {
		Running current = this.running;
		PortTls tls = (current != null) ? current.tls() : null;
		if (tls != null && same != null) {
			tls.replaceOptions(same);
		}
	}

	/**
	 * The addresses that serve all protocols.
	 * @return the addresses in the order in which they are configured, with the actual
	 * port numbers
	 * @throws IllegalStateException if the port is not open
	 */
	public List<SocketAddress> addresses() {
		return addresses(Serves.ALL);
	}

	/**
	 * The addresses on which certain protocols are served.
	 * @param serves the protocols
	 * @return the addresses in the order in which they are configured, with the actual
	 * port numbers
	 * @throws IllegalStateException if the port is not open
	 */
	public List<SocketAddress> addresses(Serves serves) {
		Running current = this.running;
		if (current == null) {
			throw new IllegalStateException("The port is not open");
		}
		return current.sockets().addresses(serves);
	}

	/**
	 * The port number of the first address.
	 * @return from 1 to 65,535
	 * @throws IllegalStateException if the port is not open
	 */
	public int port() {
		return ((InetSocketAddress) addresses().get(0)).getPort();
	}

	/**
	 * The number of open connections, for all protocols.
	 * @return the number, 0 if the port is not open
	 */
	public int openConnections() {
		Running current = this.running;
		return (current != null) ? current.connections().sockets().count() : 0;
	}

	/**
	 * Closes all connections abruptly, as a network failure would. The port keeps
	 * listening. Does not block, and does nothing if the port is not open.
	 */
	public void cutConnections() {
		Running current = this.running;
		if (current != null) {
			current.connections().cut();
		}
	}

	/**
	 * Stops listening, and signals all clients to close their connections. Running calls
	 * and requests continue. Does nothing if the port is not open.
	 */
	public void shutdown() {
		Running current = this.running;
		if (current != null) {
			current.sockets().close();
			current.connections().drain();
		}
	}

	/**
	 * Waits after {@link #shutdown()} until all connections are closed. A connection only
	 * closes after its client has responded and has ended its calls.
	 * @param timeout the maximum time to wait
	 * @return {@code false} if some connections are still open
	 * @throws InterruptedException if interrupted
	 */
	public boolean awaitDrained(Duration timeout) throws InterruptedException {
		Running current = this.running;
		return current == null || current.connections().awaitClosed(timeout.toNanos());
	}

	/**
	 * Closes all connections, cancels their calls, and waits until all threads of the
	 * port have ended. Does nothing if the port is not open.
	 */
	@Override
	public void close() {
		synchronized (this.lock) {
			this.started = true;
			Running current = this.running;
			if (current == null) {
				return;
			}
			this.running = null;
			current.sockets().close();
			current.connections().close();
			awaitClosed(current.connections());
			close(current.loops(), current.tls());
		}
	}

	/** Waits until services know that their calls were cancelled. */
	private static void awaitClosed(Connections connections) {
		try {
			connections.awaitClosed(TimeUnit.MILLISECONDS.toNanos(CLOSE_WAIT_MILLIS));
		}
		catch (InterruptedException ex) {
			Thread.currentThread().interrupt();
		}
	}

	/**
	 * The memory that a port uses.
	 *
	 * @param responseBytes for responses
	 * @param requestBytes for large requests
	 * @param openBytes for open connections, calls and watchers
	 */
	public record Usage(long responseBytes, long requestBytes, long openBytes) {

	}

	/**
	 * The resources of an open port.
	 */
	private record Running(Sockets sockets, EventLoops loops, Connections connections, @Nullable PortTls tls) {
	}

}
