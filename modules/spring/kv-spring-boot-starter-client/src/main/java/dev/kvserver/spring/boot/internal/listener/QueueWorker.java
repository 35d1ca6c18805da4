package dev.kvserver.spring.boot.internal.listener;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

import dev.kvserver.client.internal.call.Backoff;
import dev.kvserver.client.internal.runtime.ClientScheduler;
import dev.kvserver.client.internal.runtime.ClientTracing;
import dev.kvserver.client.queue.KvClaim;
import dev.kvserver.client.queue.KvQueue;
import dev.kvserver.client.watch.KvEvent;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.jspecify.annotations.Nullable;

/**
 * A thread that passes the items of a queue to a listener method. Like that of a JMS
 * listener, it keeps the JVM alive.
 */
final class QueueWorker {

	private static final Log logger = LogFactory.getLog(QueueWorker.class);

	private final ClientScheduler scheduler;

	private final ClientTracing tracing;

	private final KvQueue<Object> queue;

	private final ListenerInvoker invoker;

	private final boolean takesClaim;

	private final Thread thread;

	private final CompletableFuture<Void> ended = new CompletableFuture<>();

	/** Done while the worker has no item. Replaced with the lock of this. */
	private volatile CompletableFuture<Void> call = CompletableFuture.completedFuture(null);

	/** Written with the lock of this. */
	private volatile boolean stopped;

	/** Whether the last request for an item has failed. */
	private volatile boolean failing;

	QueueWorker(ClientScheduler scheduler, ClientTracing tracing, KvQueue<Object> queue, ListenerInvoker invoker,
			boolean takesClaim, int number) {
		this.scheduler = scheduler;
		this.tracing = tracing;
		this.queue = queue;
		this.invoker = invoker;
		this.takesClaim = takesClaim;
		this.thread = new Thread(this::run, "kv-queue-" + queue.name() + "-" + number);
		this.thread.setDaemon(false);
	}

	void start() {
		this.thread.start();
	}

	/** Takes no more items. Completes when the current one is done. */
	synchronized CompletableFuture<Void> stop() {
		this.stopped = true;
		if (this.call.isDone()) {
			this.thread.interrupt();
		}
		// A listener that closes its context cannot wait for itself.
		return (Thread.currentThread() == this.thread) ? CompletableFuture.completedFuture(null) : this.ended;
	}

	boolean isRunning() {
		return !this.ended.isDone() && !this.failing;
	}

	CompletableFuture<Void> currentCall() {
		return this.call;
	}

	private void run() {
		Backoff backoff = this.scheduler.newBackoff();
		while (!this.stopped && !this.scheduler.isClosed()) {
			try {
				KvClaim<Object> claim = this.failing ? pollAfter(backoff.next()) : this.queue.take();
				this.failing = false;
				if (claim != null) {
					// An empty poll proves little, since it needs no watch.
					backoff.reset();
					process(claim);
				}
			}
			catch (InterruptedException | CancellationException ex) {
				logger.debug("A worker has stopped waiting for an item", ex);
			}
			catch (Throwable ex) {
				if (!this.failing && !this.stopped) {
					logger.error(this.invoker.name() + " cannot take or acknowledge items, and keeps trying", ex);
				}
				this.failing = true;
			}
		}
		this.ended.complete(null);
	}

	private @Nullable KvClaim<Object> pollAfter(Duration delay) throws InterruptedException {
		CountDownLatch passed = new CountDownLatch(1);
		this.scheduler.timer().schedule(passed::countDown, delay);
		// The timer of a closed client runs no tasks.
		passed.await(delay.toNanos(), TimeUnit.NANOSECONDS);
		return this.queue.poll(Duration.ZERO);
	}

	private void process(KvClaim<Object> claim) {
		CompletableFuture<Void> cancelled = new CompletableFuture<>();
		synchronized (this) {
			// The attempt was counted, so the item is also processed after a stop.
			Thread.interrupted();
			this.call = new CompletableFuture<>();
		}
		try (claim) {
			claim.onLost(() -> onLost(claim, cancelled));
			Object[] arguments = this.takesClaim ? new Object[] { claim.value(), claim }
					: new Object[] { claim.value() };
			List<KvEvent> events = List.of(KvEvent.of(KvEvent.Type.PUT, claim.entry(), null));
			Throwable failure = this.invoker.invoke(this.tracing.tracer(), events, cancelled, arguments);
			synchronized (this) {
				cancelled.complete(null);
				Thread.interrupted();
			}
			if (failure == null) {
				claim.acknowledge();
			}
			else if (failure instanceof ListenerCall.ShutdownException) {
				logger.info(this.invoker.name() + " was interrupted, since the application stops. The item "
						+ claim.id() + " returns to the queue");
				claim.putBack();
			}
			else if (this.stopped) {
				// Some beans, such as Spring's scheduler, refuse work before any phase.
				logger.warn(this.invoker.name() + " has failed while the application stops. The item " + claim.id()
						+ " returns to the queue", failure);
				claim.putBack();
			}
			else {
				logger.warn(this.invoker.name() + " has failed in attempt " + claim.attempt() + " of the item "
						+ claim.id(), failure);
				claim.fail(failure);
			}
		}
		finally {
			this.call.complete(null);
		}
	}

	/** Ends work whose item may already have another worker. */
	private synchronized void onLost(KvClaim<Object> claim, CompletableFuture<Void> cancelled) {
		if (cancelled.completeExceptionally(new CancellationException("The claim of " + claim.id() + " was lost"))) {
			this.thread.interrupt();
		}
	}

}
