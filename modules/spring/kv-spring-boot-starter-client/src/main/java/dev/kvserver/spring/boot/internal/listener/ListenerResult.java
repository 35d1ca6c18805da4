package dev.kvserver.spring.boot.internal.listener;

import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Flow;
import java.util.concurrent.Future;
import java.util.stream.Stream;

import org.jspecify.annotations.Nullable;
import org.reactivestreams.FlowAdapters;
import org.reactivestreams.Publisher;
import reactor.core.CorePublisher;
import reactor.core.publisher.Flux;

import dev.kvserver.api.internal.Futures;

import org.springframework.core.ReactiveAdapter;
import org.springframework.core.ReactiveAdapterRegistry;
import org.springframework.util.ClassUtils;

/**
 * Tracks the result of a listener method, whose work may continue after the method has
 * returned.
 */
final class ListenerResult {

	private static final boolean REACTIVE = ClassUtils.isPresent("org.reactivestreams.Publisher",
			ListenerResult.class.getClassLoader());

	private static final boolean REACTOR = ClassUtils.isPresent("reactor.core.publisher.Flux",
			ListenerResult.class.getClassLoader());

	/**
	 * Types that represent unfinished work. They are listed by name, since most of their
	 * libraries are not on the class path.
	 */
	private static final Set<String> UNFINISHED = Set.of("java.lang.Runnable", "java.util.concurrent.Callable",
			"java.util.function.Supplier", "java.util.stream.BaseStream", "kotlin.Function",
			"kotlin.sequences.Sequence", "kotlinx.coroutines.Job", "kotlinx.coroutines.flow.Flow",
			"io.vertx.core.Future", "scala.concurrent.Future",
			"org.springframework.web.context.request.async.DeferredResult",
			"org.springframework.web.context.request.async.WebAsyncTask",
			"org.springframework.web.servlet.mvc.method.annotation.ResponseBodyEmitter",
			"org.springframework.web.servlet.mvc.method.annotation.StreamingResponseBody");

	private ListenerResult() {
	}

	/** Whether a type represents work whose completion can be awaited. */
	static boolean canFollow(Class<?> type) {
		return Stream.of(CompletionStage.class, Future.class, Flow.Publisher.class)
			.anyMatch((known) -> known.isAssignableFrom(type)) || (REACTIVE && ReactiveTypes.supports(type));
	}

	/** Whether a type represents work whose completion cannot be awaited. */
	static boolean cannotFollow(Class<?> type) {
		return isUnfinished(type) && !canFollow(type);
	}

	private static boolean isUnfinished(@Nullable Class<?> type) {
		return type != null && (UNFINISHED.contains(type.getName()) || isUnfinished(type.getSuperclass())
				|| Stream.of(type.getInterfaces()).anyMatch(ListenerResult::isUnfinished));
	}

	/**
	 * Returns the error message for an unsupported return type, to be appended to the
	 * method's name.
	 */
	static String refusal(String type) {
		return "returns " + type + ", whose work cannot be awaited. Do the work in the method, or return one Future, "
				+ "CompletionStage or Publisher"
				+ (type.contains("kotlinx.") ? ". Flow and Deferred need kotlinx-coroutines-reactor" : "");
	}

	/**
	 * Completes the work of a call when its result is done, and ignores the values.
	 * Subscribes to a reactive result, and blocks for a future that has no callbacks.
	 */
	static void follow(@Nullable Object result, ListenerCall call) {
		CompletableFuture<Void> end = call.work();
		if (result instanceof CompletionStage<?> stage) {
			var unused = stage.whenComplete((value, failure) -> Futures.complete(end, null, failure));
			return;
		}
		Object adapted = (REACTIVE && result != null) ? ReactiveTypes.adapt(result) : result;
		if (adapted instanceof Flow.Publisher<?> publisher) {
			publisher.subscribe(new EndSubscriber(end, call.abandoned()));
		}
		else if (result instanceof Future<?> future) {
			await(future, end);
		}
		else if (result != null && isUnfinished(result.getClass())) {
			throw new IllegalStateException("The listener " + refusal(result.getClass().getName()));
		}
		else {
			end.complete(null);
		}
	}

	private static void await(Future<?> future, CompletableFuture<Void> end) {
		try {
			future.get();
			end.complete(null);
		}
		catch (ExecutionException ex) {
			end.completeExceptionally((ex.getCause() != null) ? ex.getCause() : ex);
		}
		catch (InterruptedException ex) {
			future.cancel(true);
			end.completeExceptionally(ex);
			Thread.currentThread().interrupt();
		}
	}

	/** Only loaded if Reactive Streams is on the class path. */
	private static final class ReactiveTypes {

		static boolean supports(Class<?> type) {
			return Publisher.class.isAssignableFrom(type)
					|| ReactiveAdapterRegistry.getSharedInstance().getAdapter(type) != null;
		}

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
	 */
	private static final class EndSubscriber implements Flow.Subscriber<Object> {

		/** The end of the subscription. */
		private final CompletableFuture<Void> end;

		/** Cancels the subscription. */
		private final CompletableFuture<Void> abandoned;

		EndSubscriber(CompletableFuture<Void> end, CompletableFuture<Void> abandoned) {
			this.end = end;
			this.abandoned = abandoned;
		}

		@Override
		public void onSubscribe(Flow.Subscription subscription) {
			Futures.onDone(this.abandoned, (nothing, never) -> {
				if (!this.end.isDone()) {
					subscription.cancel();
					this.end.cancel(false);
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
