package dev.kvserver.spring.cache;

import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletionStage;

import org.springframework.cache.Cache;
import org.springframework.cache.interceptor.CacheOperationInvocationContext;
import org.springframework.cache.interceptor.CacheResolver;
import org.springframework.cache.interceptor.CacheableOperation;
import org.springframework.cache.transaction.TransactionAwareCacheDecorator;
import org.springframework.core.KotlinDetector;
import org.springframework.core.ReactiveAdapterRegistry;

/**
 * Gives each operation of an annotated method its own view of a {@link CoherentCache}.
 * Spring resolves the caches anew for each call. Other caches are left as they are.
 * <p>
 * Spring calls {@code put} both for loaded and for changed values, and only the latter
 * are announced. The view can tell them apart, since it knows the operation and its miss.
 */
final class InvocationResolver implements CacheResolver {

	private static final ClassValue<Boolean> BLOCKING = new ClassValue<>() {

		@Override
		protected Boolean computeValue(Class<?> result) {
			return !CompletionStage.class.isAssignableFrom(result)
					&& ReactiveAdapterRegistry.getSharedInstance().getAdapter(result) == null;
		}

	};

	private final CacheResolver resolver;

	InvocationResolver(CacheResolver resolver) {
		this.resolver = resolver;
	}

	@Override
	public Collection<? extends Cache> resolveCaches(CacheOperationInvocationContext<?> context) {
		List<Cache> views = new ArrayList<>(1);
		for (Cache cache : this.resolver.resolveCaches(context)) {
			views.add(view(cache, context));
		}
		return views;
	}

	private static Cache view(Cache cache, CacheOperationInvocationContext<?> context) {
		if (cache instanceof CoherentCache coherent) {
			Method method = context.getMethod();
			return coherent.forInvocation(context.getOperation() instanceof CacheableOperation,
					BLOCKING.get(method.getReturnType()) && !KotlinDetector.isSuspendingFunction(method));
		}
		if (cache.getClass() == TransactionAwareCacheDecorator.class
				&& ((TransactionAwareCacheDecorator) cache).getTargetCache() instanceof CoherentCache target) {
			return view(target.transactionAware(), context);
		}
		return cache;
	}

}
