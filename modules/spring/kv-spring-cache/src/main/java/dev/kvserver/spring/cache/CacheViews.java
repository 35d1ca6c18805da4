package dev.kvserver.spring.cache;

import java.lang.reflect.Method;
import java.util.List;
import java.util.concurrent.CompletionStage;

import dev.kvserver.spring.cache.CoherentCache.Caller;
import org.springframework.cache.Cache;
import org.springframework.cache.interceptor.BasicOperation;
import org.springframework.cache.interceptor.CachePutOperation;
import org.springframework.cache.interceptor.CacheableOperation;
import org.springframework.cache.transaction.TransactionAwareCacheDecorator;
import org.springframework.core.KotlinDetector;
import org.springframework.core.ReactiveAdapterRegistry;

/**
 * Gives each operation of an annotated method its own view of a {@link CoherentCache}.
 * Spring asks for the caches anew in each call. Other caches are left as they are.
 * <p>
 * Spring calls {@code put} both for loaded and for changed values, and only changed
 * values are announced to other instances. The view can tell them apart, since it knows
 * the operation and its miss.
 */
final class CacheViews {

	private static final ClassValue<Boolean> BLOCKING = new ClassValue<>() {

		@Override
		protected Boolean computeValue(Class<?> result) {
			return !CompletionStage.class.isAssignableFrom(result)
					&& ReactiveAdapterRegistry.getSharedInstance().getAdapter(result) == null;
		}

	};

	private CacheViews() {
	}

	static List<Cache> of(Cache[] caches, BasicOperation operation, boolean blocking) {
		Caller caller = caller(operation);
		Cache[] views = new Cache[caches.length];
		for (int i = 0; i < views.length; i++) {
			views[i] = of(caches[i], caller, blocking);
		}
		return List.of(views);
	}

	private static Caller caller(BasicOperation operation) {
		if (operation instanceof CacheableOperation) {
			return Caller.CACHEABLE;
		}
		return (operation instanceof CachePutOperation) ? Caller.PUT : Caller.CHANGE;
	}

	static Cache of(Cache cache, Caller caller, boolean blocking) {
		if (cache instanceof CoherentCache coherent) {
			return coherent.forInvocation(caller, blocking);
		}
		if (cache.getClass() == TransactionAwareCacheDecorator.class
				&& ((TransactionAwareCacheDecorator) cache).getTargetCache() instanceof CoherentCache target) {
			return target.transactionAware().forInvocation(caller, blocking);
		}
		return cache;
	}

	/**
	 * Whether a method is synchronous: it does not return a future or a publisher, and is
	 * not a Kotlin suspending function.
	 */
	static boolean isBlocking(Method method) {
		return BLOCKING.get(method.getReturnType()) && !KotlinDetector.isSuspendingFunction(method);
	}

}
