package dev.kvserver.client.naming;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

import dev.kvserver.api.internal.Checks;
import io.grpc.NameResolver;

import dev.kvserver.api.internal.Futures;
import dev.kvserver.api.internal.Text;
import dev.kvserver.client.KvClient;
import dev.kvserver.client.internal.access.ClientInternals;
import dev.kvserver.client.internal.call.RequestTimeout;
import dev.kvserver.client.internal.endpoint.DiscoveryLibraries;
import dev.kvserver.client.internal.lease.SessionPool;
import dev.kvserver.client.internal.parts.ClientParts;
import dev.kvserver.client.internal.read.StoreWatcher;
import dev.kvserver.client.internal.runtime.ClientLifecycle;
import dev.kvserver.client.internal.runtime.ClientScheduler;
import dev.kvserver.client.internal.runtime.FeatureRegistry;
import dev.kvserver.client.internal.write.Leases;
import dev.kvserver.client.internal.write.StoreWriter;
import dev.kvserver.client.watch.KvWatch;

/**
 * Registration and discovery of services. The keys and values have the same format as in
 * the {@code naming} package of etcd's Go client, so programs in both languages find each
 * other. The instances of the service {@code orders} are the keys directly below
 * {@code orders/}, so {@code orders/v2} is another service.
 * <p>
 * gRPC channels resolve a service by its name:
 *
 * <pre class="code">
 * ManagedChannel channel = Grpc.newChannelBuilder("etcd:///orders", credentials)
 *     .setNameResolverArg(KvServices.NAME_RESOLVER_ARG, services)
 *     .defaultLoadBalancingPolicy("round_robin")
 *     .build();
 * </pre>
 *
 * Thread-safe. While the server cannot be reached, the last known instances remain. All
 * registrations and watches end when the client is closed.
 */
public final class KvServices {

	static {
		DiscoveryLibraries.requireGrpcForDiscovery();
	}

	/**
	 * The name resolver argument that passes a {@code KvServices} to a gRPC channel. The
	 * channel uses it to resolve targets like {@code etcd:///orders}.
	 */
	public static final NameResolver.Args.Key<KvServices> NAME_RESOLVER_ARG = NameResolver.Args.Key
		.create("dev.kvserver.client.naming.KvServices");

	/** How long an unused watch stays open, so that idle channels resume quickly. */
	private static final Duration IDLE_TIMEOUT = Duration.ofMinutes(5);

	private final StoreWriter writer;

	private final Leases leases;

	private final StoreWatcher watcher;

	private final ClientScheduler scheduler;

	private final ClientLifecycle lifecycle;

	private final FeatureRegistry features;

	private final Duration timeToLive;

	private final RequestTimeout timeouts;

	/** The watches by service name. Guarded by itself. */
	private final Map<String, ServiceWatch> watches = new HashMap<>();

	/**
	 * Creates services with a time to live of 10 seconds.
	 * @param client the client
	 */
	public KvServices(KvClient client) {
		this(client, SessionPool.DEFAULT_TIME_TO_LIVE);
	}

	/**
	 * Creates services.
	 * @param client the client
	 * @param timeToLive how long an instance remains registered after its process has
	 * died; rounded up to seconds, above 0
	 */
	public KvServices(KvClient client, Duration timeToLive) {
		ClientParts parts = ClientInternals.of(client);
		this.writer = parts.writer().background();
		this.leases = parts.leases().background();
		this.watcher = parts.watcher().background();
		this.scheduler = parts.scheduler();
		this.lifecycle = parts.lifecycle();
		this.features = parts.features();
		this.timeToLive = timeToLive;
		this.timeouts = new RequestTimeout(this.scheduler.requestTimeout(), false);
	}

	/**
	 * Registers an instance until the registration or the client is closed. Does not wait
	 * for the server.
	 * @param service the name of the service, not empty
	 * @param instance the instance; it replaces any instance with the same id
	 * @return the registration
	 * @throws IllegalArgumentException if the id contains a slash
	 */
	public KvRegistration register(String service, KvServiceInstance instance) {
		Checks.require(!instance.id().contains("/"), "id", instance.id(),
				"no slash, which would make it part of the name of the service");
		this.features.use("service registration");
		Registration registration = new Registration(this.writer, this.leases, this.watcher, this.scheduler,
				this.lifecycle, this.timeToLive, checked(service), instance);
		registration.start();
		return registration;
	}

	/**
	 * The instances of a service. The first call waits for the server. Afterwards, a
	 * watch keeps the instances up to date, as long as this method is called at least
	 * every five minutes.
	 * @param service the name of the service, not empty
	 * @return the instances in the order of their ids. If all have disappeared, the last
	 * known instances are still returned until the time to live has passed
	 */
	public List<KvServiceInstance> instances(String service) {
		return Futures.await(instancesAsync(service));
	}

	/**
	 * The instances of a service, as returned by {@link #instances}.
	 * @param service the name of the service, not empty
	 * @return the instances
	 */
	public CompletableFuture<List<KvServiceInstance>> instancesAsync(String service) {
		return this.timeouts.withTimeout(use(service, ServiceWatch::instances));
	}

	/**
	 * Calls a listener with the instances of a service now and after each change. Does
	 * not block.
	 * @param service the name of the service, not empty
	 * @param listener receives the instances
	 * @return the watch
	 */
	public KvWatch watch(String service, KvServiceListener listener) {
		return use(service, (watch) -> watch.subscribe(listener, this.scheduler.listeners()));
	}

	private <T> T use(String service, Function<ServiceWatch, T> action) {
		checked(service);
		synchronized (this.watches) {
			ServiceWatch watch = this.watches.get(service);
			if (watch == null) {
				watch = new ServiceWatch(this.watcher, this.scheduler, service, this.timeToLive, this::remove);
				this.watches.put(service, watch);
				closeLater(service, watch);
			}
			watch.use();
			return action.apply(watch);
		}
	}

	/**
	 * Removes a watch that the server has rejected, so that the next call creates another
	 * one.
	 */
	private void remove(ServiceWatch watch) {
		synchronized (this.watches) {
			this.watches.values().remove(watch);
		}
	}

	private void closeLater(String service, ServiceWatch watch) {
		this.scheduler.timer().schedule(() -> {
			synchronized (this.watches) {
				if (watch.isRunning() && !watch.isIdleFor(IDLE_TIMEOUT)) {
					closeLater(service, watch);
					return;
				}
				this.watches.remove(service, watch);
			}
			watch.close();
		}, IDLE_TIMEOUT);
	}

	private static String checked(String service) {
		if (service.isEmpty() || service.endsWith("/")) {
			throw new IllegalArgumentException("service: " + Text.quote(service) + " (expected: a name)");
		}
		return service;
	}

}
