package dev.kvserver.spring.cache;

import java.lang.reflect.Method;
import java.util.Collection;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;

import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.BeanFactoryUtils;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.annotation.BeanFactoryAnnotationUtils;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.cache.CacheManager;
import org.springframework.cache.interceptor.CacheAspectSupport;
import org.springframework.cache.interceptor.CacheEvictOperation;
import org.springframework.cache.interceptor.CacheOperation;
import org.springframework.cache.interceptor.CacheOperationSource;
import org.springframework.cache.interceptor.CachePutOperation;
import org.springframework.cache.interceptor.CacheResolver;
import org.springframework.cache.interceptor.CacheableOperation;
import org.springframework.cache.interceptor.SimpleCacheResolver;
import org.springframework.core.MethodClassKey;

import static java.util.Objects.requireNonNull;

/**
 * Puts an {@link InvocationResolver} in front of the resolvers of Spring's cache
 * interceptors: the default one, and those of operations that name a cache manager or a
 * resolver. Also gives the managers the error handler.
 */
final class ResolverInstaller implements SmartInitializingSingleton {

	private final ConfigurableListableBeanFactory beans;

	ResolverInstaller(ConfigurableListableBeanFactory beans) {
		this.beans = beans;
	}

	@Override
	public void afterSingletonsInstantiated() {
		if (BeanFactoryUtils.beanNamesForTypeIncludingAncestors(this.beans, KvCacheManager.class).length > 0) {
			this.beans.getBeansOfType(CacheAspectSupport.class).values().forEach(this::install);
		}
	}

	private void install(CacheAspectSupport interceptor) {
		if (interceptor.getCacheResolver() == null) {
			// The interceptor has not resolved its cache manager yet.
			interceptor.afterSingletonsInstantiated();
		}
		for (KvCacheManager manager : this.beans.getBeansOfType(KvCacheManager.class).values()) {
			manager.setErrorHandler(interceptor::getErrorHandler);
		}
		interceptor.setCacheResolver(new InvocationResolver(requireNonNull(interceptor.getCacheResolver())));
		interceptor.setCacheOperationSource(new Operations(requireNonNull(interceptor.getCacheOperationSource())));
	}

	private static boolean namesResolver(CacheOperation operation) {
		return !operation.getCacheManager().isEmpty() || !operation.getCacheResolver().isEmpty();
	}

	private CacheOperation redirect(CacheOperation operation) {
		CacheOperation.Builder copy = namesResolver(operation) ? builder(operation) : null;
		if (copy == null) {
			return operation;
		}
		copy.setName(operation.getName());
		copy.setCacheNames(operation.getCacheNames().toArray(String[]::new));
		copy.setKey(operation.getKey());
		copy.setKeyGenerator(operation.getKeyGenerator());
		copy.setCondition(operation.getCondition());
		copy.setCacheResolver(register(operation));
		return copy.build();
	}

	/** Returns {@code null} for an operation that is not one of Spring's own. */
	private static CacheOperation.@Nullable Builder builder(CacheOperation operation) {
		if (operation instanceof CacheableOperation load && load.getClass() == CacheableOperation.class) {
			CacheableOperation.Builder copy = new CacheableOperation.Builder();
			copy.setUnless(Objects.toString(load.getUnless(), ""));
			copy.setSync(load.isSync());
			return copy;
		}
		if (operation instanceof CachePutOperation put && put.getClass() == CachePutOperation.class) {
			CachePutOperation.Builder copy = new CachePutOperation.Builder();
			copy.setUnless(Objects.toString(put.getUnless(), ""));
			return copy;
		}
		if (operation instanceof CacheEvictOperation evict && evict.getClass() == CacheEvictOperation.class) {
			CacheEvictOperation.Builder copy = new CacheEvictOperation.Builder();
			copy.setCacheWide(evict.isCacheWide());
			copy.setBeforeInvocation(evict.isBeforeInvocation());
			return copy;
		}
		return null;
	}

	/** Returns the name of a bean that resolves the caches of an operation. */
	private String register(CacheOperation operation) {
		String named = operation.getCacheResolver();
		CacheResolver resolver = named.isEmpty()
				? new SimpleCacheResolver(BeanFactoryAnnotationUtils.qualifiedBeanOfType(this.beans, CacheManager.class,
						operation.getCacheManager()))
				: BeanFactoryAnnotationUtils.qualifiedBeanOfType(this.beans, CacheResolver.class, named);
		String name = InvocationResolver.class.getName() + "#" + operation.getCacheManager() + "#" + named;
		synchronized (this) {
			if (!this.beans.containsSingleton(name)) {
				this.beans.registerSingleton(name, new InvocationResolver(resolver));
			}
		}
		return name;
	}

	/** The operations of a source, with other names of resolvers. */
	private final class Operations implements CacheOperationSource {

		private final CacheOperationSource source;

		private final Map<MethodClassKey, Collection<CacheOperation>> redirected = new ConcurrentHashMap<>();

		Operations(CacheOperationSource source) {
			this.source = source;
		}

		@Override
		public @Nullable Collection<CacheOperation> getCacheOperations(Method method, @Nullable Class<?> targetClass) {
			Collection<CacheOperation> operations = this.source.getCacheOperations(method, targetClass);
			if (operations != null) {
				for (CacheOperation operation : operations) {
					if (namesResolver(operation)) {
						return redirected(new MethodClassKey(method, targetClass), operations);
					}
				}
			}
			return operations;
		}

		/** Not {@code computeIfAbsent}: creating a bean may call a cached method. */
		private Collection<CacheOperation> redirected(MethodClassKey method, Collection<CacheOperation> operations) {
			Collection<CacheOperation> known = this.redirected.get(method);
			if (known == null) {
				known = operations.stream().map(ResolverInstaller.this::redirect).toList();
				this.redirected.put(method, known);
			}
			return known;
		}

	}

}
