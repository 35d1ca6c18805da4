package dev.kvserver.spring.boot.internal.listener;

import java.lang.reflect.Method;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;

import kotlin.ResultKt;
import kotlin.coroutines.Continuation;
import kotlin.coroutines.CoroutineContext;
import kotlin.coroutines.EmptyCoroutineContext;
import kotlin.coroutines.intrinsics.IntrinsicsKt;
import org.jspecify.annotations.Nullable;

/**
 * A call of a suspending function of Kotlin. It only needs Kotlin's standard library,
 * whereas Spring's {@code CoroutinesUtils} also needs Reactor and Kotlin's reflection.
 */
final class SuspendingCall implements Continuation<Object> {

	private final CompletableFuture<Void> end;

	private SuspendingCall(CompletableFuture<Void> end) {
		this.end = end;
	}

	/** Calls the function until it first suspends. Completes the future at its end. */
	static void start(Object bean, Method function, @Nullable Object[] arguments, CompletableFuture<Void> end)
			throws ReflectiveOperationException {
		@Nullable Object[] all = Arrays.copyOf(arguments, arguments.length + 1);
		all[arguments.length] = new SuspendingCall(end);
		Object result = function.invoke(bean, all);
		if (!IntrinsicsKt.getCOROUTINE_SUSPENDED().equals(result)) {
			ListenerResult.follow(result, end);
		}
	}

	@Override
	public CoroutineContext getContext() {
		return EmptyCoroutineContext.INSTANCE;
	}

	@Override
	public void resumeWith(Object result) {
		try {
			ResultKt.throwOnFailure(result);
			ListenerResult.follow(result, this.end);
		}
		catch (Throwable ex) {
			this.end.completeExceptionally(ex);
		}
	}

}
