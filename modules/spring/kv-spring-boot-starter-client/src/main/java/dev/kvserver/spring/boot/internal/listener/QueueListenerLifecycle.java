package dev.kvserver.spring.boot.internal.listener;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

import dev.kvserver.api.internal.Futures;
import dev.kvserver.client.queue.KvQueues;
import dev.kvserver.spring.boot.data.KvTemplate;
import dev.kvserver.spring.boot.internal.support.PhasedLifecycle;

import org.springframework.beans.factory.ObjectProvider;

/**
 * Starts and stops the workers of queue listeners. They are paused between tests, so that
 * a cached context does not take the items of another one.
 */
public final class QueueListenerLifecycle extends PhasedLifecycle {

	private final ListenerRegistry<QueueListenerMethod> listeners;

	private final ObjectProvider<KvQueues> queues;

	private final ObjectProvider<KvTemplate> templates;

	/** Guarded by this. */
	private final List<QueueWorker> workers = new ArrayList<>();

	/** Done when the workers of the last stop have ended. */
	private volatile CompletableFuture<Void> ended = CompletableFuture.completedFuture(null);

	private volatile boolean autoStartup = true;

	public QueueListenerLifecycle(KvListenerBeanPostProcessor listeners, ObjectProvider<KvQueues> queues,
			ObjectProvider<KvTemplate> templates) {
		super(KvListenerLifecycle.PHASE);
		this.listeners = listeners.queueListeners();
		this.queues = queues;
		this.templates = templates;
	}

	/** Sets whether the workers start with the context, which is the default. */
	public void setAutoStartup(boolean autoStartup) {
		this.autoStartup = autoStartup;
	}

	@Override
	public boolean isAutoStartup() {
		return this.autoStartup;
	}

	@Override
	public void start() {
		synchronized (this) {
			if (isRunning()) {
				return;
			}
			setRunning(true);
		}
		this.listeners.attach(this, this::startWorkers);
	}

	private void startWorkers(QueueListenerMethod listener) {
		// Called without the lock, since this can create beans.
		List<QueueWorker> created = listener.createWorkers(this.queues.getObject(), this.templates.getObject());
		synchronized (this) {
			if (isRunning()) {
				this.workers.addAll(created);
				created.forEach(QueueWorker::start);
			}
		}
	}

	@Override
	public void stop() {
		stopWorkers().join();
	}

	/** If Spring stops waiting for the calls, the {@link ListenerInterrupter} follows. */
	@Override
	public void stop(Runnable callback) {
		Futures.onDone(stopWorkers(), (nothing, never) -> callback.run());
	}

	private synchronized CompletableFuture<Void> stopWorkers() {
		setRunning(false);
		this.listeners.detach(this);
		this.ended = all(QueueWorker::stop);
		this.workers.clear();
		return this.ended;
	}

	/**
	 * Interrupts the calls that have outlasted a stop. Completes when they have ended,
	 * and their items are back in the queue.
	 */
	CompletableFuture<Void> interrupt() {
		return CompletableFuture.allOf(this.ended, this.listeners.all((listener) -> listener.invoker().interrupt()));
	}

	/**
	 * The calls that are running now.
	 * @return completes when their items are acknowledged, or are being returned
	 */
	public CompletableFuture<Void> currentCalls() {
		return all(QueueWorker::currentCall);
	}

	private synchronized CompletableFuture<Void> all(Function<QueueWorker, CompletableFuture<Void>> action) {
		return CompletableFuture.allOf(this.workers.stream().map(action).toArray(CompletableFuture<?>[]::new));
	}

}
