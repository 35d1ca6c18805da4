package dev.kvserver.spring.boot.internal.leader;

import java.util.concurrent.CancellationException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;

import org.jspecify.annotations.Nullable;
import org.reactivestreams.Publisher;
import org.reactivestreams.Subscriber;
import org.reactivestreams.Subscription;
import org.springframework.core.ReactiveAdapter;
import org.springframework.core.ReactiveAdapterRegistry;
import org.springframework.util.ClassUtils;
import reactor.core.CoreSubscriber;
import reactor.core.publisher.Flux;

import dev.kvserver.api.internal.Futures;
import dev.kvserver.api.internal.Text;
import dev.kvserver.client.lease.KvOwnership;
import dev.kvserver.spring.boot.job.KvJobOutcome;

import static java.util.Objects.requireNonNull;

/**
 * A publisher that is empty if this instance is not the leader at the time of the
 * subscription, and fails when the leadership ends. Spring calls a scheduled method that
 * returns a publisher only once, and subscribes to it repeatedly. This publisher
 * therefore calls the method again for each subscription while this instance is the
 * leader.
 */
final class LeaderPublisher implements Publisher<Object> {

	private static final boolean REACTOR = ClassUtils.isPresent("reactor.core.CoreSubscriber",
			LeaderPublisher.class.getClassLoader());

	private final LeaderRole role;

	private final Supplier<Turn.Gate> gate;

	private final ReactiveAdapter adapter;

	private final Source source;

	private LeaderPublisher(LeaderRole role, Supplier<Turn.Gate> gate, ReactiveAdapter adapter, Source source) {
		this.role = role;
		this.gate = gate;
		this.adapter = adapter;
		this.source = source;
	}

	static boolean isSupported(Class<?> type) {
		ReactiveAdapter adapter = ReactiveAdapterRegistry.getSharedInstance().getAdapter(type);
		return adapter != null && adapter.getDescriptor().isDeferred();
	}

	/** Returns an instance of a {@link #isSupported supported} type for a source. */
	static Object defer(LeaderRole role, Supplier<Turn.Gate> gate, Class<?> type, Source source) {
		ReactiveAdapter adapter = requireNonNull(ReactiveAdapterRegistry.getSharedInstance().getAdapter(type));
		return adapter.fromPublisher(new LeaderPublisher(role, gate, adapter, source));
	}

	@Override
	public void subscribe(Subscriber<? super Object> subscriber) {
		Guard<Object> guard = new Guard<>(this.role, subscriber);
		Turn.Gate current = this.gate.get();
		KvOwnership ownership = this.role.work().add(current.ownership(), guard);
		Turn turn = (ownership != null) ? current.beginning().get() : null;
		if (ownership == null || turn == null) {
			subscriber.onSubscribe(guard);
			guard.onComplete();
			return;
		}
		guard.turn.set(turn);
		Publisher<Object> publisher;
		try {
			publisher = this.adapter.toPublisher(this.role.<@Nullable Object>callAs(ownership, this.source::get));
			// The leadership may have ended while the method ran.
			if (guard.revoked) {
				throw guard.revocation();
			}
		}
		catch (Throwable ex) {
			subscriber.onSubscribe(guard);
			guard.onError(ex);
			return;
		}
		(REACTOR ? ReactorContext.passOn(subscriber, publisher) : publisher).subscribe(guard);
	}

	/** Is only loaded if Reactor is present. */
	private static final class ReactorContext {

		/** Gives a publisher the subscriber's context, which has its transaction. */
		static Publisher<Object> passOn(Subscriber<?> subscriber, Publisher<Object> publisher) {
			return (subscriber instanceof CoreSubscriber<?> core)
					? Flux.from(publisher).contextWrite(core.currentContext()) : publisher;
		}

	}

	/** Calls the method that returns the leader's publisher. */
	@FunctionalInterface
	interface Source {

		@Nullable Object get() throws Throwable;

	}

	/**
	 * A subscription that counts as leader work. {@link #run()} cancels it. That can
	 * happen on any thread, so calls to the subscriber are synchronized on this object.
	 */
	private static final class Guard<T> implements Subscriber<T>, Subscription, Runnable {

		private final LeaderRole role;

		private final Subscriber<? super T> subscriber;

		/** Is {@code null} once the turn has ended. */
		private final AtomicReference<@Nullable Turn> turn = new AtomicReference<>(Turn.UNRECORDED);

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
				onError(revocation());
			}
		}

		CancellationException revocation() {
			return new CancellationException("The leadership of " + Text.quote(this.role.name()) + " has ended");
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
			end(KvJobOutcome.FAILED, () -> this.subscriber.onError(failure));
		}

		@Override
		public void onComplete() {
			end(KvJobOutcome.SUCCEEDED, this.subscriber::onComplete);
		}

		private synchronized void end(KvJobOutcome outcome, Runnable signal) {
			endTurn(this.revoked ? KvJobOutcome.UNFINISHED : outcome);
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
			endTurn(KvJobOutcome.UNFINISHED);
		}

		private void endTurn(KvJobOutcome outcome) {
			Turn begun = this.turn.getAndSet(null);
			if (begun != null) {
				Futures.onDone(begun.end(outcome), (_, _) -> this.role.work().remove(this));
			}
		}

	}

}
