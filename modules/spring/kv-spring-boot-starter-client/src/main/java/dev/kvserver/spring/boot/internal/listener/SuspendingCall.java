package dev.kvserver.spring.boot.internal.listener;

import java.lang.reflect.Method;
import java.util.Arrays;

import kotlin.ResultKt;
import kotlin.coroutines.Continuation;
import kotlin.coroutines.CoroutineContext;
import kotlin.coroutines.EmptyCoroutineContext;
import kotlin.coroutines.intrinsics.IntrinsicsKt;
import org.jspecify.annotations.Nullable;

/**
 * A call of a Kotlin suspending function. It only needs Kotlin's standard library,
 * whereas Spring's {@code CoroutinesUtils} also needs Reactor and Kotlin's reflection.
 */
final class SuspendingCall implements Continuation<Object> {

	private final ListenerCall call;

	private SuspendingCall(ListenerCall call) {
		this.call = call;
	}

	/**
	 * Calls the function until it first suspends. Completes the call's work when the
	 * function finishes.
	 */
	static void start(Object bean, Method function, @Nullable Object[] arguments, ListenerCall call)
			throws ReflectiveOperationException {
		@Nullable Object[] all = Arrays.copyOf(arguments, arguments.length + 1);
		all[arguments.length] = new SuspendingCall(call);
		Object result = function.invoke(bean, all);
		if (!IntrinsicsKt.getCOROUTINE_SUSPENDED().equals(result)) {
			ListenerResult.follow(result, call);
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
			ListenerResult.follow(result, this.call);
		}
		catch (Throwable ex) {
			this.call.work().completeExceptionally(ex);
		}
	}

}
