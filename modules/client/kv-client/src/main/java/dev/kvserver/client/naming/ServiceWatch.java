package dev.kvserver.client.naming;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

import dev.kvserver.client.internal.call.KvTimer;
import dev.kvserver.client.internal.read.StoreWatcher;
import dev.kvserver.client.internal.runtime.ClientScheduler;
import dev.kvserver.client.internal.runtime.ListenerExecutor;
import dev.kvserver.client.watch.KvEvent;
import dev.kvserver.client.watch.KvWatch;
import dev.kvserver.client.watch.KvWatchListener;
import org.jspecify.annotations.Nullable;

/**
 * Watches the instances of a service. All callers in this process that use the service
 * share the watch.
 */
final class ServiceWatch implements KvWatchListener {

	private final String prefix;

	private final Consumer<ServiceWatch> onFailure;

	private final KvTimer timer;

	private final Duration timeToLive;

	private final KvWatch watch;

	private final CompletableFuture<List<KvServiceInstance>> first = new CompletableFuture<>();

	/** The registered instances by id. Guarded by this. */
	private final Map<String, KvServiceInstance> known = new TreeMap<>();

	/**
	 * The instances whose registrations the server may have lost, by id. They may
	 * register again. Guarded by this.
	 */
	private Map<String, KvServiceInstance> lost = new TreeMap<>();

	/**
	 * The instances that were published last, or {@code null} before the first
	 * publication. Guarded by this.
	 */
	private @Nullable List<KvServiceInstance> published;

	/** Cancels the publication of an empty list. Guarded by this. */
	private Runnable cancelEmpty = () -> {
	};

	/** Subscribers are added while synchronized on this. */
	private final Set<Subscriber> subscribers = ConcurrentHashMap.newKeySet();

	/** The time of the last use. Guarded by this. */
	private long lastUse;

	/**
	 * Starts the watch.
	 * @param watcher opens the watches
	 * @param scheduler provides the client's clock and threads
	 * @param service the name of the service
	 * @param timeToLive how long to wait for instances to register again
	 * @param onFailure called when the server rejects the watch
	 */
	@SuppressWarnings("FutureReturnValueIgnored") // failures are reported to the listener
	ServiceWatch(StoreWatcher watcher, ClientScheduler scheduler, String service, Duration timeToLive,
			Consumer<ServiceWatch> onFailure) {
		this.prefix = service + "/";
		this.onFailure = onFailure;
		this.timer = scheduler.timer();
		this.timeToLive = timeToLive;
		this.watch = watcher.copy(this.prefix, this);
		// Publish on start, since a service without instances produces no events.
		this.watch.started().thenRun(this::publish);
	}

	@Override
	public void onEvents(List<KvEvent> events) {
		events.forEach(this::apply);
		publish();
	}

	private synchronized void apply(KvEvent event) {
		String id = event.keyText().substring(this.prefix.length());
		// The key orders/v2/a belongs to the service orders/v2.
		KvServiceInstance instance = (event.isDelete() || id.contains("/")) ? null
				: InstanceJson.read(id, event.value());
		if (instance != null) {
			this.known.put(id, instance);
			this.lost.remove(id);
		}
		else {
			this.known.remove(id);
		}
	}

	private void publish() {
		publish(false);
	}

	/**
	 * Publishes the instances if they have changed. If no instance is left, the last
	 * known instances are kept for one time to live, since they may only have lost their
	 * registrations.
	 * @param expired whether that time has elapsed
	 */
	private void publish(boolean expired) {
		List<KvServiceInstance> instances;
		synchronized (this) {
			Map<String, KvServiceInstance> all = new TreeMap<>(this.lost);
			all.putAll(this.known);
			instances = List.copyOf(all.values());
			this.cancelEmpty.run();
			if (instances.equals(this.published)) {
				return;
			}
			if (instances.isEmpty() && this.published != null && !expired) {
				this.cancelEmpty = this.timer.schedule(() -> publish(true), this.timeToLive);
				return;
			}
			this.published = instances;
			this.subscribers.forEach((subscriber) -> subscriber.deliver(instances));
		}
		// Complete the future outside the lock, since dependent stages may use other
		// services.
		this.first.complete(instances);
	}

	/**
	 * Handles a compaction, which can mean that the server has lost all registrations. In
	 * that case, the instances register again one by one. The previous instances are kept
	 * for one time to live, so that the first instance to register does not receive all
	 * calls.
	 */
	@Override
	public long onCompacted(long compactRevision) {
		Map<String, KvServiceInstance> before = new TreeMap<>();
		synchronized (this) {
			if (this.published != null) {
				this.published.forEach((instance) -> before.put(instance.id(), instance));
			}
			this.lost = before;
		}
		this.timer.schedule(() -> {
			synchronized (this) {
				before.clear();
			}
			publish();
		}, this.timeToLive);
		return compactRevision;
	}

	@Override
	public void onFailed(RuntimeException cause) {
		this.onFailure.accept(this);
		this.first.completeExceptionally(cause);
		synchronized (this) {
			this.cancelEmpty.run();
			this.subscribers.forEach((subscriber) -> subscriber.fail(cause));
		}
	}

	/**
	 * Returns the instances that were published last. If nothing has been published yet,
	 * the future completes with the first publication.
	 */
	synchronized CompletableFuture<List<KvServiceInstance>> instances() {
		return (this.published != null) ? CompletableFuture.completedFuture(this.published) : this.first.copy();
	}

	synchronized KvWatch subscribe(KvServiceListener listener, ListenerExecutor executor) {
		Subscriber subscriber = new Subscriber(listener, executor);
		this.subscribers.add(subscriber);
		if (this.published != null) {
			subscriber.deliver(this.published);
		}
		return subscriber;
	}

	synchronized void use() {
		this.lastUse = this.timer.nanoTime();
	}

	/**
	 * Whether the watch is still active. It ends when the server rejects it or the client
	 * is closed.
	 */
	boolean isRunning() {
		return this.watch.isRunning();
	}

	/** Whether the watch has no subscribers and was not used for the given time. */
	synchronized boolean isIdleFor(Duration time) {
		return this.subscribers.isEmpty() && this.timer.nanoTime() - this.lastUse >= time.toNanos();
	}

	void close() {
		synchronized (this) {
			this.cancelEmpty.run();
		}
		this.watch.close();
	}

	/** Delivers updates to one listener in order, without delaying other listeners. */
	private final class Subscriber implements KvWatch {

		private final KvServiceListener listener;

		private final Executor executor;

		private volatile boolean closed;

		Subscriber(KvServiceListener listener, ListenerExecutor executor) {
			this.listener = listener;
			this.executor = executor.sequential();
		}

		void deliver(List<KvServiceInstance> instances) {
			run(() -> this.listener.onInstances(instances));
		}

		void fail(RuntimeException cause) {
			run(() -> this.listener.onFailed(cause));
		}

		private void run(Runnable task) {
			this.executor.execute(() -> {
				if (!this.closed) {
					task.run();
				}
			});
		}

		@Override
		public CompletableFuture<Long> started() {
			return ServiceWatch.this.watch.started();
		}

		@Override
		public boolean isRunning() {
			return !this.closed && ServiceWatch.this.watch.isRunning();
		}

		@Override
		public void close() {
			this.closed = true;
			ServiceWatch.this.subscribers.remove(this);
			use();
		}

	}

}
