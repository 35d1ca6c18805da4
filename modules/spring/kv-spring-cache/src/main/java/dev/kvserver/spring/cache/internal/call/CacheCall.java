package dev.kvserver.spring.cache.internal.call;

import java.lang.reflect.Method;
import java.util.concurrent.CompletionStage;

import org.jspecify.annotations.Nullable;
import org.springframework.cache.interceptor.CacheOperationInvoker;
import org.springframework.core.KotlinDetector;
import org.springframework.core.ReactiveAdapterRegistry;

/**
 * One call of an annotated method. If the error handler throws, Spring skips the
 * remaining changes of the call, and their entries would stay in use. The exception is
 * therefore deferred until the method is about to run, or the call ends.
 */
public final class CacheCall implements CacheOperationInvoker {

	/** Not set while the method itself runs. */
	private static final ThreadLocal<@Nullable CacheCall> CURRENT = new ThreadLocal<>();

	/** Is {@code true} while a method runs whose result is put. */
	private static final ThreadLocal<@Nullable Boolean> WITHIN_PUT = new ThreadLocal<>();

	private static final ClassValue<Boolean> BLOCKING = new ClassValue<>() {

		@Override
		protected Boolean computeValue(Class<?> result) {
			return !CompletionStage.class.isAssignableFrom(result)
					&& ReactiveAdapterRegistry.getSharedInstance().getAdapter(result) == null;
		}

	};

	private final CacheOperationInvoker invoker;

	private final Method method;

	private final @Nullable CacheCall outer = CURRENT.get();

	private @Nullable RuntimeException failure;

	private boolean asyncAndTransactional;

	private boolean puts;

	private CacheCall(CacheOperationInvoker invoker, Method method) {
		this.invoker = invoker;
		this.method = method;
	}

	/**
	 * Whether a method is synchronous: it does not return a future or a publisher, and is
	 * not a Kotlin suspending function.
	 */
	public static boolean isBlocking(Method method) {
		return BLOCKING.get(method.getReturnType()) && !KotlinDetector.isSuspendingFunction(method);
	}

	/** Begins a call, which the same thread must {@link #end}. */
	public static CacheCall begin(CacheOperationInvoker invoker, Method method) {
		CacheCall call = new CacheCall(invoker, method);
		CURRENT.set(call);
		return call;
	}

	/**
	 * Notes that this thread's call is asynchronous, and a cache of it follows
	 * transactions.
	 */
	public static void markAsAsyncAndTransactional() {
		CacheCall call = CURRENT.get();
		if (call != null) {
			call.asyncAndTransactional = true;
		}
	}

	/**
	 * Notes that the result of this thread's call is put.
	 * @return whether the thread has a call
	 */
	public static boolean markAsPut() {
		CacheCall call = CURRENT.get();
		if (call != null) {
			call.puts = true;
		}
		return call != null;
	}

	/** Whether this thread runs a method whose result is put, or code that it calls. */
	public static boolean isWithinPut() {
		return WITHIN_PUT.get() != null;
	}

	public boolean isAsyncAndTransactional() {
		return this.asyncAndTransactional;
	}

	/**
	 * Makes a change. During the call of a synchronous method, an exception is deferred.
	 * Otherwise, it is thrown at once.
	 */
	public static void change(Runnable change) {
		try {
			change.run();
		}
		catch (RuntimeException ex) {
			CacheCall call = CURRENT.get();
			if (call == null || !isBlocking(call.method)) {
				throw ex;
			}
			if (call.failure == null) {
				call.failure = ex;
			}
		}
	}

	/**
	 * Whether this thread's call has a deferred exception. If so, its remaining changes
	 * need not wait for the store.
	 */
	public static boolean isFailing() {
		CacheCall call = CURRENT.get();
		return call != null && call.failure != null;
	}

	@Override
	public @Nullable Object invoke() {
		throwFailure();
		CacheCall current = CURRENT.get();
		CURRENT.set(null);
		boolean outermostPut = this.puts && !isWithinPut();
		if (outermostPut) {
			WITHIN_PUT.set(true);
		}
		try {
			return this.invoker.invoke();
		}
		finally {
			CURRENT.set(current);
			if (outermostPut) {
				WITHIN_PUT.remove();
			}
		}
	}

	public void throwFailure() {
		if (this.failure != null) {
			throw this.failure;
		}
	}

	public void end() {
		CURRENT.set(this.outer);
	}

}
