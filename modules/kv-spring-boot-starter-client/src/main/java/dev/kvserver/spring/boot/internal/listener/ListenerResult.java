package dev.kvserver.spring.boot.internal.listener;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Flow;

import org.jspecify.annotations.Nullable;
import org.reactivestreams.FlowAdapters;
import org.reactivestreams.Publisher;
import reactor.core.CorePublisher;
import reactor.core.publisher.Flux;
import org.springframework.core.ReactiveAdapter;
import org.springframework.core.ReactiveAdapterRegistry;
import org.springframework.util.ClassUtils;

import dev.kvserver.api.internal.Futures;

/** Follows the result of a listener method, which may continue after it has returned. */
final class ListenerResult {

	private static final boolean REACTIVE = ClassUtils.isPresent("org.reactivestreams.Publisher",
			ListenerResult.class.getClassLoader());

	private static final boolean REACTOR = ClassUtils.isPresent("reactor.core.publisher.Flux",
			ListenerResult.class.getClassLoader());

	private ListenerResult() {
	}

	/** Whether a type needs a subscription, but the library for that is missing. */
	static boolean lacksAdapter(Class<?> type) {
		return type.getName().equals("kotlinx.coroutines.flow.Flow")
				&& ReactiveAdapterRegistry.getSharedInstance().getAdapter(type) == null;
	}

	/**
	 * Subscribes to a result if it is reactive. Its values are ignored.
	 * @param result what the method has returned
	 * @param end completed when the result is; if the caller cancels it, the subscription
	 * is cancelled
	 */
	static void follow(@Nullable Object result, CompletableFuture<Void> end) {
		if (result instanceof CompletionStage<?> stage) {
			var unused = stage.whenComplete((value, failure) -> Futures.complete(end, null, failure));
			return;
		}
		Object adapted = (REACTIVE && result != null) ? ReactiveTypes.adapt(result) : result;
		if (adapted instanceof Flow.Publisher<?> publisher) {
			publisher.subscribe(new EndSubscriber(end));
		}
		else {
			end.complete(null);
		}
	}

	/** Only loaded if Reactive Streams is on the class path. */
	private static final class ReactiveTypes {

		/** Converts the types that Spring knows to the publisher of the JDK. */
		static Object adapt(Object result) {
			if (result instanceof Publisher<?> publisher) {
				return toFlow(publisher);
			}
			ReactiveAdapter adapter = ReactiveAdapterRegistry.getSharedInstance().getAdapter(null, result);
			return (adapter != null) ? toFlow(adapter.toPublisher(result)) : result;
		}

		private static Flow.Publisher<?> toFlow(Publisher<?> publisher) {
			return FlowAdapters.toFlowPublisher(REACTOR ? ReactorContext.capture(publisher) : publisher);
		}

	}

	/** Only loaded if Reactor is on the class path. */
	private static final class ReactorContext {

		/** Passes the listener's observation to operators that run on other threads. */
		static Publisher<?> capture(Publisher<?> publisher) {
			return (publisher instanceof CorePublisher) ? Flux.from(publisher).contextCapture() : publisher;
		}

	}

	/**
	 * Consumes all values of a publisher.
	 *
	 * @param end the end of the subscription
	 */
	private record EndSubscriber(CompletableFuture<Void> end) implements Flow.Subscriber<Object> {

		@Override
		public void onSubscribe(Flow.Subscription subscription) {
			Futures.onDone(this.end, (nothing, failure) -> {
				if (this.end.isCancelled()) {
					subscription.cancel();
				}
			});
			subscription.request(Long.MAX_VALUE);
		}

		@Override
		public void onNext(Object value) {
			// Ignored like the result of any other method.
		}

		@Override
		public void onError(Throwable failure) {
			this.end.completeExceptionally(failure);
		}

		@Override
		public void onComplete() {
			this.end.complete(null);
		}

	}

}
