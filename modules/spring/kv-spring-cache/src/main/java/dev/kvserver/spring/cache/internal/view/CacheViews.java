package dev.kvserver.spring.cache.internal.view;

import java.util.List;

import dev.kvserver.spring.cache.internal.view.CoherentCache.Caller;
import org.springframework.cache.Cache;
import org.springframework.cache.interceptor.BasicOperation;
import org.springframework.cache.interceptor.CachePutOperation;
import org.springframework.cache.interceptor.CacheableOperation;
import org.springframework.cache.transaction.TransactionAwareCacheDecorator;

/**
 * Gives each operation of an annotated method its own view of a {@link CoherentCache}.
 * Spring asks for the caches anew in each call. Other caches are left as they are.
 * <p>
 * Spring calls {@code put} both for loaded and for changed values, and only changed
 * values are announced to other instances. The view can tell them apart, since it knows
 * the operation and its miss.
 */
public final class CacheViews {

	private CacheViews() {
	}

	public static List<Cache> of(Cache[] caches, BasicOperation operation, boolean blocking) {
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

	public static Cache of(Cache cache, Caller caller, boolean blocking) {
		if (cache instanceof CoherentCache coherent) {
			return coherent.forInvocation(caller, blocking);
		}
		if (cache.getClass() == TransactionAwareCacheDecorator.class
				&& ((TransactionAwareCacheDecorator) cache).getTargetCache() instanceof CoherentCache target) {
			return target.transactionAware().forInvocation(caller, blocking);
		}
		return cache;
	}

}
