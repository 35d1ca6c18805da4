package dev.kvserver.spring.boot.internal.listener;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;

import dev.kvserver.api.internal.Futures;
import dev.kvserver.client.KvClient;
import dev.kvserver.client.internal.access.ClientInternals;
import dev.kvserver.client.internal.parts.ClientParts;
import dev.kvserver.client.internal.read.StoreWatch;
import dev.kvserver.client.watch.KvWatch;
import dev.kvserver.client.watch.KvWatchListener;
import dev.kvserver.spring.boot.internal.leader.LeaderRole;
import dev.kvserver.spring.boot.internal.leader.LeadershipLifecycle;
import dev.kvserver.spring.boot.internal.listener.KvListenerMethod.LeaderOnly;
import dev.kvserver.spring.boot.listener.KvValueConverter;
import org.springframework.beans.factory.NoUniqueBeanDefinitionException;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.SmartLifecycle;
import org.springframework.util.StringUtils;

/**
 * Starts the listeners after most other beans, and stops them before most other beans. It
 * has the same phase as Spring's message listener containers. The start waits until the
 * watches have begun, and the leaders' listeners have a position, so that a listener
 * receives what a runner writes.
 */
public final class KvListenerLifecycle implements SmartLifecycle {

	static final int PHASE = DEFAULT_PHASE - 100;

	private final KvListenerBeanPostProcessor listeners;

	private final ObjectProvider<KvClient> clients;

	private final ObjectProvider<KvValueConverter> converters;

	private final ApplicationEventPublisher events;

	/** Guarded by this. */
	private final List<KvWatch> watches = new ArrayList<>();

	/** Those of the last start, which may outlast a stop. Guarded by this. */
	private final List<LeaderListener> leaderListeners = new ArrayList<>();

	/**
	 * Done while the listeners are not running. Each start has its own future, so that a
	 * listener that is still active after a stop does not continue after the next start.
	 * Written while holding this object's lock.
	 */
	private volatile CompletableFuture<Void> stopped = CompletableFuture.completedFuture(null);

	/**
	 * Creates the lifecycle.
	 * @param listeners provides the listeners
	 * @param clients provides the client, only used if there is a listener
	 * @param converters provides the converter for values, only used if there is a
	 * listener
	 * @param events publishes that a listener has missed deletions
	 */
	public KvListenerLifecycle(KvListenerBeanPostProcessor listeners, ObjectProvider<KvClient> clients,
			ObjectProvider<KvValueConverter> converters, ApplicationEventPublisher events) {
		this.listeners = listeners;
		this.clients = clients;
		this.converters = converters;
		this.events = events;
	}

	@Override
	public void start() {
		synchronized (this) {
			if (isRunning()) {
				return;
			}
			this.stopped = new CompletableFuture<>();
			this.leaderListeners.clear();
		}
		this.listeners.registry().attach(this, this::watchAll);
	}

	/** Starts all listeners first, so that they share one timeout. */
	private void watchAll(List<KvListenerMethod> found) {
		if (found.isEmpty()) {
			return;
		}
		// Called without the lock, since this can create beans.
		KvClient client = client(found.getFirst());
		List<Consumer<Duration>> waits = found.stream().map((listener) -> start(listener, client)).toList();
		Duration timeout = ClientInternals.of(client).scheduler().requestTimeout();
		long start = System.nanoTime();
		waits.forEach((wait) -> wait.accept(timeout.minusNanos(System.nanoTime() - start)));
	}

	/** Starts a listener. The result waits for its beginning, with a timeout. */
	private Consumer<Duration> start(KvListenerMethod listener, KvClient client) {
		ClientParts parts = ClientInternals.of(client);
		KvValueConverter converter = this.converters.getObject();
		if (listener.isEncrypted()) {
			parts.encryption().requireSecret();
		}
		listener.requireSupportBy(converter);
		Function<CompletableFuture<?>, KvWatchListener> calls = (ended) -> {
			KvWatchListener plain = listener.listener(ended, converter, parts.tracing().tracer(), this.events);
			return listener.isEncrypted() ? parts.encryption().decrypting(plain) : plain;
		};
		LeadershipLifecycle leadership = this.listeners.leadership();
		LeaderOnly leaderOnly = listener.leaderOnly();
		LeaderRole role = (leadership != null && leaderOnly != null) ? leadership.role(leaderOnly.role()) : null;
		synchronized (this) {
			if (!isRunning()) {
				return (_) -> {
				};
			}
			if (role != null) {
				LeaderListener leading = new LeaderListener(listener, role, client, calls);
				this.leaderListeners.add(leading);
				leading.start();
				return leading::awaitPosition;
			}
			listener.invoker().runsWhile(this::isRunning);
			KvWatchListener receiver = calls.apply(this.stopped);
			// Each call of the method has a span, so the watch listener needs no span of
			// its own.
			StoreWatch watch = parts.watcher()
				.background()
				.watch(listener.request(), (leadership != null)
						? new PositionKeys(leadership.settings().prefix()).hideFrom(receiver) : receiver);
			this.watches.add(watch);
			return watch::awaitBegin;
		}
	}

	private KvClient client(KvListenerMethod listener) {
		try {
			return this.clients.getObject();
		}
		catch (NoUniqueBeanDefinitionException ex) {
			throw new IllegalStateException(listener.invoker().name() + " needs one KvClient, but there are several: "
					+ StringUtils.collectionToDelimitedString(ex.getBeanNamesFound(), ", ")
					+ ". Mark one of them as @Primary", ex);
		}
	}

	@Override
	public void stop() {
		this.listeners.registry().detach(this);
		synchronized (this) {
			this.stopped.complete(null);
			this.watches.forEach(KvWatch::close);
			this.watches.clear();
			this.leaderListeners.forEach(LeaderListener::stop);
		}
	}

	/**
	 * If Spring stops waiting for the calls, the {@link ListenerInterrupter} interrupts
	 * them.
	 */
	@Override
	public void stop(Runnable callback) {
		stop();
		CompletableFuture<Void> calls = this.listeners.registry().all((listener) -> listener.invoker().callsEnded());
		Futures.onDone(CompletableFuture.allOf(calls, leaderListenersStopped()), (nothing, never) -> callback.run());
	}

	private synchronized CompletableFuture<Void> leaderListenersStopped() {
		return CompletableFuture
			.allOf(this.leaderListeners.stream().map(LeaderListener::stopped).toArray(CompletableFuture<?>[]::new));
	}

	/**
	 * Interrupts the calls that are still running after a stop. The result completes when
	 * they have ended.
	 */
	CompletableFuture<Void> interrupt() {
		synchronized (this) {
			if (isRunning()) {
				return CompletableFuture.completedFuture(null);
			}
			this.leaderListeners.forEach(LeaderListener::abandonCall);
		}
		return this.listeners.registry().all((listener) -> listener.invoker().interrupt());
	}

	@Override
	public boolean isRunning() {
		return !this.stopped.isDone();
	}

	@Override
	public int getPhase() {
		return PHASE;
	}

	/** Not paused between tests, since events during a pause would be lost. */
	@Override
	public boolean isPauseable() {
		return false;
	}

	/**
	 * The watches of the listeners that run in every instance, in the order in which the
	 * listeners were found.
	 * @return the watches, none while the lifecycle is stopped
	 */
	public synchronized List<KvWatch> watches() {
		return List.copyOf(this.watches);
	}

}
