package dev.kvserver.server.internal.engine.serving;

import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import dev.kvserver.server.extension.KvServerExtensions;
import dev.kvserver.server.internal.service.interceptor.ExtensionThreads;
import dev.kvserver.server.internal.shared.extension.HttpModules;
import dev.kvserver.server.internal.shared.extension.KvHttpApi;
import dev.kvserver.server.internal.shared.extension.KvWebUi;
import dev.kvserver.server.internal.shared.flags.EtcdUrl;
import dev.kvserver.server.internal.shared.options.MemoryPlan;
import dev.kvserver.server.internal.shared.options.MemoryShare;
import dev.kvserver.server.internal.support.memory.ClientMemoryLimiter;
import dev.kvserver.server.internal.support.metrics.CallMetrics;
import dev.kvserver.server.internal.support.metrics.MetricRegistry;
import dev.kvserver.server.internal.transport.gateway.ApiRoutes;
import dev.kvserver.server.internal.transport.gateway.GatewayJobs;
import dev.kvserver.server.internal.transport.gateway.GatewayRoutes;
import dev.kvserver.server.internal.transport.http.HttpRoute;
import dev.kvserver.server.internal.transport.http.HttpRoutes;
import dev.kvserver.server.internal.transport.http.HttpTree;
import dev.kvserver.server.internal.transport.http.WebPages;
import dev.kvserver.server.internal.transport.http2.Http2Memory;
import dev.kvserver.server.internal.transport.port.GrpcHealth;
import dev.kvserver.server.internal.transport.port.InProcessPort;
import dev.kvserver.server.internal.transport.port.KvPort;
import dev.kvserver.server.internal.transport.port.ReflectionService;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.server.options.PortAddress;
import dev.kvserver.server.options.PortAddress.Serves;
import dev.kvserver.server.options.PortOptions;
import io.grpc.ServerInterceptor;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import org.jspecify.annotations.Nullable;

import static java.util.Objects.requireNonNull;

/**
 * The client port and its services. A new one is created each time the port is opened.
 */
public final class ClientPort implements AutoCloseable {

	private static final int MIN_GATEWAY_BODY_BYTES = 512 << 10;

	private final KvServerOptions options;

	private final PortBackend backend;

	private final GrpcHealth grpcHealth;

	/** The server's own services, without reflection. */
	private final List<ServerServiceDefinition> own;

	private volatile @Nullable ReflectionService reflection;

	private final List<ApiRoutes> apis;

	private final HttpRoutes routes;

	private final KvPort port;

	private final @Nullable InProcessPort inProcess;

	/** Whether all handlers and services of the application are known. */
	private volatile boolean complete;

	/**
	 * Creates the port. The {@code backend} function receives a supplier of the port's
	 * client URLs.
	 */
	public ClientPort(KvServerOptions options, PortOptions portOptions, KvServerExtensions added, HttpModules modules,
			Function<Supplier<List<String>>, PortBackend> backend) {
		this.options = options;
		this.backend = backend.apply(this::advertisedUrls);
		this.grpcHealth = new GrpcHealth(this.backend::isStalled);
		this.own = ownServices();
		List<ServerServiceDefinition> services = new ArrayList<>(this.own);
		if (options.port().reflection()) {
			describe(List.of());
			services.addAll(ReflectionService.services(() -> requireNonNull(this.reflection)));
		}
		List<ServerInterceptor> interceptors = this.backend.interceptors(List.of());
		CallMetrics calls = this.backend.calls();
		MemoryPlan plan = MemoryPlan.of(options);
		this.apis = modules.apis()
			.stream()
			.map((api) -> apiRoutes(api, interceptors, plan.bytes(MemoryShare.HTTP_APIS) / modules.apis().size()))
			.toList();
		this.routes = routes(services, interceptors, modules.webUi());
		this.routes.checkTokensWith(this.backend::noteLogin);
		this.port = new KvPort(portOptions, this.routes, KvPort.intercept(services, interceptors), calls,
				Http2Memory.ofClients(plan, this.backend.memory()), new ClientMemoryLimiter(
						plan.bytes(MemoryShare.OPEN), portOptions.maxConnections(), this.backend::requiresLogin));
		// Allocated in advance, since the heap may be full when the thread fails.
		Throwable failure = new IllegalStateException("a thread that serves connections has ended");
		this.port.onFailure(() -> this.backend.fail(failure));
		String name = options.inProcessName();
		this.inProcess = (name != null) ? new InProcessPort(name, InProcessPort.guard(services, interceptors, calls))
				: null;
		if (added.starting()) {
			this.routes.expectMore();
			this.port.expectMore();
			if (this.inProcess != null) {
				this.inProcess.expectMore();
			}
		}
		else {
			complete(added);
		}
	}

	/** Adds the handlers and services of the application when all of them are known. */
	public void complete(KvServerExtensions added) {
		List<ServerServiceDefinition> services = added.services();
		ExtensionThreads threads = this.backend.workers().extensions();
		ExtensionRoutes handlers = new ExtensionRoutes(added.httpHandlers(), this.backend.workers());
		List<ServerInterceptor> interceptors = List.of(threads.entry());
		describe(services);
		this.routes.complete(handlers.routes(), handlers.trees());
		this.port.complete(KvPort.intercept(services, interceptors));
		if (this.inProcess != null) {
			this.inProcess.complete(InProcessPort.guard(services, interceptors, this.backend.calls()));
		}
		this.complete = true;
	}

	private List<ServerServiceDefinition> ownServices() {
		List<ServerServiceDefinition> services = new ArrayList<>(this.backend.services());
		if (this.options.healthService()) {
			services.add(this.grpcHealth.bindService());
		}
		return services;
	}

	private void describe(List<ServerServiceDefinition> added) {
		if (this.options.port().reflection()) {
			this.reflection = new ReflectionService(Stream.concat(this.own.stream(), added.stream()).toList());
		}
	}

	private HttpRoutes routes(List<ServerServiceDefinition> services, List<ServerInterceptor> interceptors,
			@Nullable KvWebUi ui) {
		List<HttpRoute> routes = this.backend.routes(() -> !this.complete);
		List<HttpTree> trees = new ArrayList<>(this.apis);
		if (this.options.endpoints().gateway()) {
			trees.add(gateway(GatewayRoutes.PREFIX,
					() -> InProcessPort.guard(services, interceptors, this.backend.calls())));
		}
		return new HttpRoutes(routes, trees, this.backend::requiresLogin, (ui != null) ? pages(ui) : null);
	}

	private GatewayRoutes gateway(String prefix, Supplier<List<ServerServiceDefinition>> services) {
		return new GatewayRoutes(prefix, services, maxBodyBytes(2), this.backend.workers().gateway());
	}

	private ApiRoutes apiRoutes(KvHttpApi api, List<ServerInterceptor> interceptors, long requestBytes) {
		GatewayJobs jobs = new GatewayJobs(this.backend.workers().extensions().executor(),
				this.backend.workers().gateway());
		return new ApiRoutes(api, InProcessPort.guard(this.own, interceptors, this.backend.calls()), maxBodyBytes(3),
				jobs, ownHosts(), requestBytes);
	}

	private Set<String> ownHosts() {
		Stream<InetSocketAddress> advertised = this.options.advertisedUrls()
			.stream()
			.flatMap((url) -> EtcdUrl.address(url).stream());
		return Stream.concat(advertised, this.options.port().addresses().stream())
			.map((address) -> address.getHostString().toLowerCase(Locale.ROOT))
			.collect(Collectors.toUnmodifiableSet());
	}

	private WebPages pages(KvWebUi ui) {
		HttpTree files = new ExtensionRoutes(List.of(ui.files()), this.backend.workers()).trees().get(0);
		return new WebPages(files, gateway(files.prefix() + "api/", () -> {
			List<ServerServiceDefinition> services = Stream.concat(this.own.stream(), Stream.of(this.backend.inspect()))
				.map((service) -> only(ui.methods(), service))
				.toList();
			return InProcessPort.guard(services, this.backend.interceptors(ui.interceptors()), this.backend.calls());
		}));
	}

	private static ServerServiceDefinition only(Set<String> methods, ServerServiceDefinition service) {
		String name = service.getServiceDescriptor().getName();
		ServerServiceDefinition.Builder kept = ServerServiceDefinition.builder(name);
		for (ServerMethodDefinition<?, ?> method : service.getMethods()) {
			if (methods.contains(name + "/*") || methods.contains(method.getMethodDescriptor().getFullMethodName())) {
				kept.addMethod(method);
			}
		}
		return kept.build();
	}

	/**
	 * Returns the HTTP body limit: a constant plus a multiple of the request limit.
	 */
	private int maxBodyBytes(long factor) {
		return (int) Math.min(Integer.MAX_VALUE,
				MIN_GATEWAY_BODY_BYTES + factor * this.options.port().maxRequestBytes());
	}

	/** Opens the port. If this fails, everything is closed again. */
	public void open() {
		try {
			start();
		}
		catch (Throwable ex) {
			close();
			throw ex;
		}
	}

	private void start() {
		this.backend.begin(this.grpcHealth::fail);
		this.port.start();
		if (this.inProcess != null) {
			this.inProcess.start();
		}
		advertise();
	}

	/** Updates the client URLs in the list of members. The port must be open. */
	public void advertise() {
		this.backend.advertise();
	}

	/** Returns the client URLs. */
	public List<String> advertisedUrls() {
		if (!this.options.advertisedUrls().isEmpty()) {
			return this.options.advertisedUrls();
		}
		List<PortAddress> configured = this.options.port().listenAddresses(Serves.ALL);
		List<InetSocketAddress> bound = addresses(Serves.ALL);
		return IntStream.range(0, bound.size())
			.mapToObj((i) -> AdvertisedUrls.of(this.options.port().acceptsTls(configured.get(i)) ? "https" : "http",
					bound.get(i)))
			.toList();
	}

	/** Returns the port's own metrics, or {@code null} if it uses an engine's metrics. */
	public @Nullable MetricRegistry ownMetrics() {
		return this.backend.ownMetrics();
	}

	KvPort.Usage usage() {
		return this.port.usage();
	}

	public void cutConnections() {
		this.port.cutConnections();
	}

	public void reloadTls() {
		this.port.reloadTls();
	}

	/** Returns the addresses with the configured host names and real port numbers. */
	public List<InetSocketAddress> addresses(Serves serves) {
		List<SocketAddress> bound = this.port.addresses(serves);
		List<PortAddress> wanted = this.options.port().listenAddresses(serves);
		List<InetSocketAddress> addresses = new ArrayList<>();
		for (int i = 0; i < bound.size(); i++) {
			int port = ((InetSocketAddress) bound.get(i)).getPort();
			addresses.add(InetSocketAddress
				.createUnresolved(((InetSocketAddress) wanted.get(i).address()).getHostString(), port));
		}
		return addresses;
	}

	/** Rejects new calls, ends streams and waits for active unary calls. */
	public void drain(Duration grace) throws InterruptedException {
		this.grpcHealth.drain();
		this.port.shutdown();
		if (this.inProcess != null) {
			this.inProcess.shutdown();
		}
		this.backend.endStreams();
		long deadline = System.nanoTime() + grace.toNanos();
		this.port.awaitDrained(grace);
		if (this.inProcess != null) {
			this.inProcess.awaitDrained(Duration.ofNanos(Math.max(0, deadline - System.nanoTime())));
		}
	}

	@Override
	public void close() {
		if (this.inProcess != null) {
			this.inProcess.close();
		}
		this.port.close();
		this.apis.forEach(ApiRoutes::close);
		this.backend.close();
	}

}
