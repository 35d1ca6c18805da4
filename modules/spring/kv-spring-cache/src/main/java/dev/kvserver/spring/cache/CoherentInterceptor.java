package dev.kvserver.spring.cache;

import java.lang.reflect.Method;
import java.util.Collection;

import dev.kvserver.spring.cache.internal.call.CacheCall;
import dev.kvserver.spring.cache.internal.call.NonBlockingThreads;
import dev.kvserver.spring.cache.internal.call.ReactiveTransactions;
import dev.kvserver.spring.cache.internal.view.CacheViews;
import dev.kvserver.spring.cache.internal.view.CoherentCache;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.cache.Cache;
import org.springframework.cache.interceptor.CacheInterceptor;
import org.springframework.cache.interceptor.CacheOperation;
import org.springframework.cache.interceptor.CacheOperationInvocationContext;
import org.springframework.cache.interceptor.CacheOperationInvoker;
import org.springframework.cache.interceptor.CacheResolver;
import org.springframework.cache.interceptor.SimpleCacheResolver;

/**
 * Takes the place of Spring's interceptor, to use {@linkplain CacheViews views} and
 * {@linkplain CacheCall calls}. In an application without a {@link KvCacheManager}, it
 * behaves like Spring's interceptor. Thread-safe.
 */
@SuppressWarnings("serial")
final class CoherentInterceptor extends CacheInterceptor {

	private volatile boolean active;

	CoherentInterceptor(CacheInterceptor original, BeanFactory beans) {
		// The original creates these when they are first needed.
		configure(original::getErrorHandler, original::getKeyGenerator, original::getCacheResolver, null);
		setCacheOperationSource(original.getCacheOperationSource());
		setBeanFactory(beans);
	}

	void activate() {
		// Create these now: Spring creates them lazily under a lock, which could block an
		// event loop.
		getKeyGenerator();
		getErrorHandler();
		this.active = true;
	}

	@Override
	protected Collection<? extends Cache> getCaches(CacheOperationInvocationContext<CacheOperation> context,
			CacheResolver resolver) {
		boolean blocking = CacheCall.isBlocking(context.getMethod());
		Collection<Cache> views = CacheViews.of(resolve(context, resolver), context.getOperation(), blocking);
		if (!blocking
				&& views.stream().anyMatch((view) -> view instanceof CoherentCache own && own.followsTransactions())) {
			CacheCall.markAsAsyncAndTransactional();
		}
		return views;
	}

	private Cache[] resolve(CacheOperationInvocationContext<CacheOperation> context, CacheResolver resolver) {
		// Any other resolver or manager may choose by the call, such as by its tenant.
		// Spring rejects an operation that names no cache.
		if (resolver.getClass() == SimpleCacheResolver.class
				&& ((SimpleCacheResolver) resolver).getCacheManager() instanceof KvCacheManager manager
				&& !context.getOperation().getCacheNames().isEmpty()) {
			return manager.cachesOf(context.getOperation());
		}
		return super.getCaches(context, resolver).toArray(Cache[]::new);
	}

	@Override
	protected @Nullable Object execute(CacheOperationInvoker invoker, Object target, Method method,
			@Nullable Object[] arguments) {
		if (!this.active) {
			return super.execute(invoker, target, method, arguments);
		}
		CacheCall call = CacheCall.begin(invoker, method);
		try {
			Object result = super.execute(call, target, method, arguments);
			call.throwFailure();
			return (NonBlockingThreads.REACTOR && result != null && call.isAsyncAndTransactional())
					? ReactiveTransactions.refuseWithin(result, method) : result;
		}
		finally {
			call.end();
		}
	}

	@Override
	protected void doPut(Cache cache, Object key, @Nullable Object value) {
		CacheCall.change(() -> super.doPut(cache, key, value));
	}

	@Override
	protected void doEvict(Cache cache, Object key, boolean immediate) {
		CacheCall.change(() -> super.doEvict(cache, key, immediate));
	}

	@Override
	protected void doClear(Cache cache, boolean immediate) {
		CacheCall.change(() -> super.doClear(cache, immediate));
	}

}
