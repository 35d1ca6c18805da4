package dev.kvserver.client;

import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Flow;
import java.util.function.Supplier;

import dev.kvserver.client.internal.read.StoreWatcher;
import dev.kvserver.client.internal.runtime.ClientLifecycle;
import dev.kvserver.client.watch.KvEvent;
import dev.kvserver.client.watch.KvWatch;
import dev.kvserver.client.watch.KvWatchListener;
import dev.kvserver.client.watch.KvWatchRequest;
import org.jspecify.annotations.Nullable;

import static java.util.Objects.requireNonNull;

/** Opens a watch for each subscriber. */
final class KvWatchPublisher implements Flow.Publisher<KvEvent> {

	private final StoreWatcher watcher;

	private final ClientLifecycle lifecycle;

	private final KvWatchRequest request;

	KvWatchPublisher(StoreWatcher watcher, ClientLifecycle lifecycle, KvWatchRequest request) {
		this.watcher = watcher;
		this.lifecycle = lifecycle;
		this.request = request;
	}

	@Override
	public void subscribe(Flow.Subscriber<? super KvEvent> subscriber) {
		WatchSubscription subscription = new WatchSubscription(requireNonNull(subscriber),
				this.lifecycle.closeActions());
		subscriber.onSubscribe(subscription);
		try {
			subscription.begin(this.watcher.watch(this.request, subscription));
		}
		catch (IllegalStateException ex) {
			subscription.onFailed(ex);
		}
	}

	/** Blocks the watch while there is no demand. */
	private static final class WatchSubscription
			implements Flow.Subscription, KvWatchListener, Supplier<CompletableFuture<?>> {

		private final Flow.Subscriber<? super KvEvent> subscriber;

		/**
		 * The actions that run when the client is closed. This subscription is one of
		 * them until it ends.
		 */
		private final Set<Supplier<CompletableFuture<?>>> closeActions;

		/** The number of requested events. Guarded by this. */
		private long demand;

		/** Guarded by this. */
		private boolean delivering;

		/** Guarded by this. */
		private boolean ended;

		/**
		 * The error for an invalid {@code request} call. It is signaled as soon as no
		 * {@code onNext} call is in progress. Guarded by this.
		 */
		private @Nullable RuntimeException invalidRequest;

		/** Guarded by this. */
		private @Nullable KvWatch watch;

		WatchSubscription(Flow.Subscriber<? super KvEvent> subscriber,
				Set<Supplier<CompletableFuture<?>>> closeActions) {
			this.subscriber = subscriber;
			this.closeActions = closeActions;
			closeActions.add(this);
		}

		/** Called when the client is closed. */
		@Override
		public CompletableFuture<?> get() {
			cancel();
			return CompletableFuture.completedFuture(null);
		}

		void begin(KvWatch opened) {
			boolean late;
			synchronized (this) {
				this.watch = opened;
				late = this.ended;
			}
			if (late) {
				opened.close();
			}
		}

		@Override
		public void onEvents(List<KvEvent> events) {
			for (KvEvent event : events) {
				if (!awaitDemand()) {
					return;
				}
				this.subscriber.onNext(event);
				reportInvalidRequest(true);
			}
		}

		@Override
		public boolean acceptsPartialRevisions() {
			return true;
		}

		/**
		 * Waits until an event is requested; returns whether the subscription is still
		 * active.
		 */
		private synchronized boolean awaitDemand() {
			try {
				while (this.demand == 0 && !this.ended) {
					wait();
				}
			}
			catch (InterruptedException ex) {
				Thread.currentThread().interrupt();
				cancel();
			}
			if (this.ended) {
				return false;
			}
			this.demand--;
			this.delivering = true;
			return true;
		}

		private void reportInvalidRequest(boolean delivered) {
			RuntimeException wrong;
			synchronized (this) {
				if (delivered) {
					this.delivering = false;
				}
				wrong = this.delivering ? null : this.invalidRequest;
				if (wrong != null) {
					this.invalidRequest = null;
				}
			}
			if (wrong != null) {
				this.subscriber.onError(wrong);
			}
		}

		@Override
		public void request(long count) {
			synchronized (this) {
				if (this.ended) {
					return;
				}
				if (count > 0) {
					this.demand = (this.demand + count < 0) ? Long.MAX_VALUE : this.demand + count;
					notifyAll();
					return;
				}
				this.invalidRequest = new IllegalArgumentException("requested: " + count + " (expected: above 0)");
				// Mark the subscription as ended now, so that onFailed cannot report a
				// second error.
				this.ended = true;
			}
			cancel();
			reportInvalidRequest(false);
		}

		@Override
		public void cancel() {
			this.closeActions.remove(this);
			KvWatch open;
			synchronized (this) {
				this.ended = true;
				notifyAll();
				open = this.watch;
			}
			if (open != null) {
				open.close();
			}
		}

		@Override
		public void onFailed(RuntimeException cause) {
			synchronized (this) {
				if (this.ended) {
					return;
				}
				this.ended = true;
			}
			this.closeActions.remove(this);
			this.subscriber.onError(cause);
		}

	}

}
