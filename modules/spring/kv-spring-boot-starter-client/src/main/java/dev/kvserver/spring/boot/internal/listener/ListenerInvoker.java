package dev.kvserver.spring.boot.internal.listener;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.DoubleSupplier;
import java.util.stream.Stream;

import org.jspecify.annotations.Nullable;

import dev.kvserver.api.internal.Futures;
import dev.kvserver.client.spi.KvTracer;
import dev.kvserver.client.watch.KvEvent;

import org.springframework.core.KotlinDetector;
import org.springframework.util.ReflectionUtils;

/** Calls the method of a listener. */
public final class ListenerInvoker {

	private final Object bean;

	private final Method method;

	private final String name;

	private final String id;

	private final List<BiConsumer<Duration, @Nullable Throwable>> observers = new CopyOnWriteArrayList<>();

	private final Set<ListenerCall> calls = ConcurrentHashMap.newKeySet();

	private volatile BooleanSupplier running = () -> false;

	private volatile DoubleSupplier lag = () -> Double.NaN;

	ListenerInvoker(Object bean, String beanName, Method method) {
		this.bean = bean;
		this.method = method;
		this.name = "@KvListener method '" + method.toGenericString() + "' of bean '" + beanName + "'";
		this.id = beanName + "." + method.getName();
		String problem = ListenerSignature.problem(bean, method);
		if (problem != null) {
			throw new IllegalStateException(this.name + " " + problem);
		}
		ReflectionUtils.makeAccessible(method);
	}

	/** The name in messages. */
	String name() {
		return this.name;
	}

	/** The name in spans and meters. */
	public String id() {
		return this.id;
	}

	/** Whether the listener is started, and not rejected by the server. */
	public boolean isRunning() {
		return this.running.getAsBoolean();
	}

	void runsWhile(BooleanSupplier condition) {
		this.running = condition;
	}

	/**
	 * The number of revisions that a leader's listener is behind the store. It is not a
	 * number for any other listener, and while this instance does not lead.
	 */
	public double lag() {
		return this.lag.getAsDouble();
	}

	void measuresLagWith(DoubleSupplier measure) {
		this.lag = measure;
	}

	/** Reports the duration and the failure of each later call. */
	public void observe(BiConsumer<Duration, @Nullable Throwable> observer) {
		this.observers.add(observer);
	}

	/** Reports a call that could not be made. */
	void skip(@Nullable KvTracer tracer, KvEvent event, RuntimeException reason) {
		if (tracer != null) {
			tracer.listener(this.id, List.of(event)).end(null, reason);
		}
		this.observers.forEach((observer) -> observer.accept(Duration.ZERO, reason));
	}

	/**
	 * Calls the method in a span, and waits until its work is done or cancelled. Returns
	 * its failure, if any.
	 */
	@Nullable Throwable invoke(@Nullable KvTracer tracer, List<KvEvent> events, CompletableFuture<?> cancelled,
			@Nullable Object[] arguments) {
		ListenerCall call = new ListenerCall();
		this.calls.add(call);
		Futures.onDone(call.ended(), (nothing, never) -> this.calls.remove(call));
		try {
			// Check again, since a concurrent stop may have missed this call.
			return cancelled.isDone() ? failureOf(cancelled) : run(call, tracer, events, cancelled, arguments);
		}
		finally {
			call.leave();
		}
	}

	private @Nullable Throwable run(ListenerCall call, @Nullable KvTracer tracer, List<KvEvent> events,
			CompletableFuture<?> cancelled, @Nullable Object[] arguments) {
		long start = System.nanoTime();
		KvTracer.Span span = (tracer != null) ? tracer.listener(this.id, events) : null;
		CompletableFuture<Void> end = (span != null) ? span.run(() -> start(call, arguments)) : start(call, arguments);
		Throwable failure = call.outcome(failureOf(CompletableFuture.anyOf(end, cancelled)));
		if (span != null) {
			span.end(null, failure);
		}
		this.observers.forEach((observer) -> observer.accept(Duration.ofNanos(System.nanoTime() - start), failure));
		return failure;
	}

	private static @Nullable Throwable failureOf(CompletableFuture<?> future) {
		Throwable failure = future.handle((any, ex) -> ex).join();
		return (failure != null) ? Futures.cause(failure) : null;
	}

	/**
	 * Completes when the calls that are currently running on other threads have ended.
	 */
	CompletableFuture<Void> callsEnded() {
		return CompletableFuture.allOf(otherCalls().map(ListenerCall::ended).toArray(CompletableFuture<?>[]::new));
	}

	/** Interrupts the calls on other threads, and completes when they have ended. */
	CompletableFuture<Void> interrupt() {
		otherCalls().forEach(ListenerCall::interrupt);
		return callsEnded();
	}

	private Stream<ListenerCall> otherCalls() {
		return this.calls.stream().filter((call) -> !call.runsHere());
	}

	/** Calls the method. The returned future completes when the method's work is done. */
	private CompletableFuture<Void> start(ListenerCall call, @Nullable Object[] arguments) {
		CompletableFuture<Void> end = call.begin();
		try {
			if (KotlinDetector.isSuspendingFunction(this.method)) {
				SuspendingCall.start(this.bean, this.method, arguments, call);
			}
			else {
				ListenerResult.follow(this.method.invoke(this.bean, arguments), call);
			}
		}
		catch (InvocationTargetException ex) {
			end.completeExceptionally(ex.getTargetException());
		}
		catch (ReflectiveOperationException | RuntimeException | Error ex) {
			end.completeExceptionally(ex);
		}
		return end;
	}

}
