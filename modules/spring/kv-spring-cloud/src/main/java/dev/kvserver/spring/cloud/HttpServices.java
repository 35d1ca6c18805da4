package dev.kvserver.spring.cloud;

import java.net.URI;
import java.net.URISyntaxException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

import com.google.common.net.HostAndPort;
import dev.kvserver.api.internal.Keys;
import dev.kvserver.api.internal.Requests;
import dev.kvserver.client.KvClient;
import dev.kvserver.client.internal.access.ClientInternals;
import dev.kvserver.client.internal.parts.ClientParts;
import dev.kvserver.client.internal.read.PagedRead;
import dev.kvserver.client.internal.read.StoreReader;
import dev.kvserver.client.internal.read.StoreWatcher;
import dev.kvserver.client.naming.KvServiceInstance;
import dev.kvserver.client.naming.KvServiceListener;
import dev.kvserver.client.naming.KvServices;
import dev.kvserver.client.watch.KvEvent;
import dev.kvserver.client.watch.KvWatch;
import dev.kvserver.client.watch.KvWatchListener;
import dev.kvserver.client.watch.KvWatchRequest;
import dev.kvserver.proto.extensionpb.UnusedValues;
import org.springframework.cloud.client.DefaultServiceInstance;
import org.springframework.cloud.client.ServiceInstance;

/**
 * Services with web servers, by their names in Spring Cloud. Reports changes of services
 * that were requested before.
 */
final class HttpServices {

	/** How long a service is watched after it was requested. */
	private static final long KEPT_NANOS = TimeUnit.MINUTES.toNanos(5);

	private final StoreReader reader;

	private final StoreWatcher watcher;

	private final KvServices services;

	private final String prefix;

	private final Consumer<String> onChange;

	/** By the names of the services. */
	private final Map<String, Watched> watched = new ConcurrentHashMap<>();

	private final AtomicBoolean namesWatched = new AtomicBoolean();

	/**
	 * Creates the services.
	 * @param client lists the services
	 * @param services finds their instances
	 * @param prefix the prefix of the names of these services
	 * @param onChange called with the name of a service if its instances have changed, or
	 * with an empty name if any service may have changed
	 */
	HttpServices(KvClient client, KvServices services, String prefix, Consumer<String> onChange) {
		ClientParts parts = ClientInternals.of(client);
		this.reader = parts.reader().background();
		this.watcher = parts.watcher().background();
		this.services = services;
		this.prefix = prefix;
		this.onChange = onChange;
	}

	CompletableFuture<List<ServiceInstance>> instances(String service) {
		Watched known = this.watched.get(service);
		if (known == null) {
			closeUnused();
			known = this.watched.computeIfAbsent(service,
					(name) -> new Watched(this.services.watch(this.prefix + name, new InstanceListener(name))));
		}
		known.usedNanos = System.nanoTime();
		return this.services.instancesAsync(this.prefix + service)
			.thenApply((found) -> found.stream()
				.filter(HttpServices::hasValidAddress)
				.<ServiceInstance>map((instance) -> of(service, instance))
				.toList());
	}

	/**
	 * Filters out malformed addresses, which any client can write, and to which every
	 * call would fail.
	 */
	private static boolean hasValidAddress(KvServiceInstance instance) {
		try {
			String authority = HostAndPort.fromString(instance.address()).toString();
			// A URI would take these for a part of a name, or for the end of a user's
			// name.
			return !instance.host().isEmpty() && !authority.contains(",") && !authority.contains("@")
					&& authority.equals(new URI("http://" + authority).getRawAuthority());
		}
		catch (URISyntaxException | IllegalArgumentException ex) {
			return false;
		}
	}

	/** Closes unused watches, since any number of services can be requested over time. */
	private void closeUnused() {
		long now = System.nanoTime();
		this.watched.forEach((name, service) -> {
			if (now - service.usedNanos > KEPT_NANOS && this.watched.remove(name, service)) {
				service.watch.close();
				// Report a change, since a cached instance list would become stale.
				this.onChange.accept(name);
			}
		});
	}

	static DefaultServiceInstance of(String service, KvServiceInstance instance) {
		String host = instance.host();
		return new DefaultServiceInstance(instance.id(), service, host.contains(":") ? "[" + host + "]" : host,
				instance.port(), Boolean.parseBoolean(instance.metadata().get("secure")), instance.metadata());
	}

	/**
	 * Returns the names of all services, and reports changes of all of them from then on.
	 */
	CompletableFuture<List<String>> names() {
		if (this.namesWatched.compareAndSet(false, true)) {
			this.watcher.watch(KvWatchRequest.prefix(this.prefix), UnusedValues.ALL, new NameListener());
		}
		return PagedRead.all(this.reader, Requests.prefix(Keys.of(this.prefix)).setKeysOnly(true).build())
			.thenApply((entries) -> entries.stream()
				.map((entry) -> name(entry.keyText()))
				.filter(HttpServices::isValid)
				.distinct()
				.toList());
	}

	/**
	 * Any client can write a key below the prefix, including a key that names no service.
	 */
	private static boolean isValid(String name) {
		return !name.isEmpty() && !name.endsWith("/");
	}

	private String name(String key) {
		return key.substring(this.prefix.length(), Math.max(this.prefix.length(), key.lastIndexOf('/')));
	}

	/**
	 * Reports changes of a service. If the server rejects the watch, the next request
	 * opens another one.
	 */
	private final class InstanceListener implements KvServiceListener {

		private final String service;

		InstanceListener(String service) {
			this.service = service;
		}

		@Override
		public void onInstances(List<KvServiceInstance> instances) {
			HttpServices.this.onChange.accept(this.service);
		}

		@Override
		public void onFailed(RuntimeException cause) {
			HttpServices.this.watched.remove(this.service);
		}

	}

	/** Reports changes of all services. */
	private final class NameListener implements KvWatchListener {

		@Override
		public void onEvents(List<KvEvent> events) {
			events.stream().map((event) -> name(event.keyText())).distinct().forEach(HttpServices.this.onChange);
		}

		@Override
		public boolean acceptsPartialRevisions() {
			return true;
		}

		/**
		 * Reports a change to all services, since the missed events could affect any of
		 * them.
		 */
		@Override
		public long onCompacted(long compactRevision) {
			HttpServices.this.onChange.accept("");
			return compactRevision;
		}

		@Override
		public void onFailed(RuntimeException cause) {
			HttpServices.this.namesWatched.set(false);
		}

	}

	private static final class Watched {

		private final KvWatch watch;

		private volatile long usedNanos = System.nanoTime();

		Watched(KvWatch watch) {
			this.watch = watch;
		}

	}

}
