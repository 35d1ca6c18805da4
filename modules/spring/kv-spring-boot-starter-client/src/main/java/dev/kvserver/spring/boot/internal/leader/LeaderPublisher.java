package dev.kvserver.spring.boot.internal.leader;

import java.util.concurrent.CancellationException;

import org.jspecify.annotations.Nullable;
import org.reactivestreams.Publisher;
import org.reactivestreams.Subscriber;
import org.reactivestreams.Subscription;
import org.springframework.core.ReactiveAdapter;
import org.springframework.core.ReactiveAdapterRegistry;

/**
 * A publisher that is empty if this instance is not the leader at the time of the
 * subscription, and fails when the leadership ends. Spring calls a scheduled method that
 * returns a publisher only once, and subscribes to it repeatedly.
 *
 * @param <T> what is published
 */
final class LeaderPublisher<T> implements Publisher<T> {

	private final LeaderRole role;

	private final Publisher<T> publisher;

	private LeaderPublisher(LeaderRole role, Publisher<T> publisher) {
		this.role = role;
		this.publisher = publisher;
	}

	static boolean isSupported(Class<?> type) {
		ReactiveAdapter adapter = ReactiveAdapterRegistry.getSharedInstance().getAdapter(type);
		return adapter != null && adapter.getDescriptor().isDeferred();
	}

	/** Wraps the result of a method, and converts it back to its type. */
	static @Nullable Object wrap(LeaderRole role, Class<?> type, @Nullable Object result) {
		ReactiveAdapter adapter = ReactiveAdapterRegistry.getSharedInstance().getAdapter(type);
		return (adapter == null || result == null) ? result
				: adapter.fromPublisher(new LeaderPublisher<>(role, adapter.toPublisher(result)));
	}

	@Override
	public void subscribe(Subscriber<? super T> subscriber) {
		Guard<T> guard = new Guard<>(this.role, subscriber);
		if (this.role.work().add(this.role::leadership, guard)) {
			this.publisher.subscribe(guard);
		}
		else {
			subscriber.onSubscribe(guard);
			subscriber.onComplete();
		}
	}

	/**
	 * A subscription that is work of the leader. Running it ends that work. The
	 * subscriber is called with the lock of this, since that can happen on any thread.
	 */
	private static final class Guard<T> implements Subscriber<T>, Subscription, Runnable {

		private final LeaderRole role;

		private final Subscriber<? super T> subscriber;

		private volatile @Nullable Subscription upstream;

		private volatile boolean revoked;

		/** Whether the subscriber has received its last signal. Guarded by this. */
		private boolean ended;

		Guard(LeaderRole role, Subscriber<? super T> subscriber) {
			this.role = role;
			this.subscriber = subscriber;
		}

		@Override
		public void run() {
			this.revoked = true;
			if (this.upstream != null) {
				cancel();
				onError(new CancellationException("The leadership of '" + this.role.name() + "' has ended"));
			}
		}

		@Override
		public void onSubscribe(Subscription subscription) {
			synchronized (this) {
				this.upstream = subscription;
				this.subscriber.onSubscribe(this);
			}
			if (this.revoked) {
				run();
			}
		}

		@Override
		public synchronized void onNext(T value) {
			if (!this.ended) {
				this.subscriber.onNext(value);
			}
		}

		@Override
		public void onError(Throwable failure) {
			end(() -> this.subscriber.onError(failure));
		}

		@Override
		public void onComplete() {
			end(this.subscriber::onComplete);
		}

		private synchronized void end(Runnable signal) {
			this.role.work().remove(this);
			if (!this.ended) {
				this.ended = true;
				signal.run();
			}
		}

		@Override
		public void request(long count) {
			Subscription subscription = this.upstream;
			if (subscription != null) {
				subscription.request(count);
			}
		}

		@Override
		public void cancel() {
			Subscription subscription = this.upstream;
			if (subscription != null) {
				subscription.cancel();
			}
			this.role.work().remove(this);
		}

	}

}
