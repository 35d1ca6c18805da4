package dev.kvserver.spring.cache;

import java.util.Collection;

import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.jspecify.annotations.Nullable;

import dev.kvserver.spring.boot.internal.support.TransactionManagers;
import dev.kvserver.spring.cache.internal.call.CacheCall;
import dev.kvserver.spring.cache.internal.transaction.CacheTransactions;
import dev.kvserver.spring.cache.internal.view.CacheViews;
import dev.kvserver.spring.cache.internal.view.CoherentCache.Caller;

import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.BeanFactoryAware;
import org.springframework.beans.factory.BeanFactoryUtils;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import org.springframework.cache.Cache;
import org.springframework.cache.CacheManager;
import org.springframework.cache.interceptor.CacheAspectSupport;
import org.springframework.cache.interceptor.CacheInterceptor;
import org.springframework.cache.interceptor.CacheResolver;
import org.springframework.core.PriorityOrdered;
import org.springframework.util.ClassUtils;

import static java.util.Objects.requireNonNull;

/**
 * Replaces Spring's cache interceptors by {@link CoherentInterceptor}, and gives the
 * managers their error handler and the transaction managers. The AspectJ aspect and an
 * application's own interceptor subclass cannot be replaced. They get
 * {@linkplain CacheViews views} from their resolvers and managers instead.
 */
final class InterceptorInstaller
		implements BeanPostProcessor, PriorityOrdered, BeanFactoryAware, SmartInitializingSingleton {

	private static final Log logger = LogFactory.getLog(InterceptorInstaller.class);

	@SuppressWarnings("NullAway.Init") // set by Spring
	private ConfigurableListableBeanFactory beans;

	private final @Nullable TransactionManagers transactionManagers = ClassUtils
		.isPresent("org.springframework.transaction.TransactionExecutionListener", getClass().getClassLoader())
				? new TransactionManagers() : null;

	/**
	 * Used instead of an injected parameter. To resolve a parameter, Spring would create
	 * the application's factory beans before it can bind any properties.
	 */
	@Override
	public void setBeanFactory(BeanFactory beans) {
		this.beans = (ConfigurableListableBeanFactory) beans;
	}

	/**
	 * This class is {@link PriorityOrdered}, since creating the later post-processors can
	 * already create the interceptors.
	 */
	@Override
	public int getOrder() {
		return LOWEST_PRECEDENCE;
	}

	@Override
	public Object postProcessBeforeInitialization(Object bean, String name) {
		observeTransactionManager(bean);
		return (bean.getClass() == CacheInterceptor.class)
				? new CoherentInterceptor((CacheInterceptor) bean, this.beans) : bean;
	}

	@Override
	public Object postProcessAfterInitialization(Object bean, String name) {
		observeTransactionManager(bean);
		return bean;
	}

	private void observeTransactionManager(Object bean) {
		if (this.transactionManagers != null) {
			this.transactionManagers.observe(bean);
		}
	}

	@Override
	public void afterSingletonsInstantiated() {
		Collection<KvCacheManager> managers = BeanFactoryUtils
			.beansOfTypeIncludingAncestors(this.beans, KvCacheManager.class)
			.values();
		if (!managers.isEmpty()) {
			this.beans.getBeansOfType(CacheAspectSupport.class).forEach(this::install);
		}
		for (KvCacheManager manager : managers) {
			CacheTransactions transactions = manager.transactions();
			if (transactions != null && this.transactionManagers != null) {
				this.transactionManagers.observeSingletons(this.beans);
				transactions.listenTo(this.transactionManagers);
			}
		}
	}

	private void install(String name, CacheAspectSupport aspect) {
		for (KvCacheManager manager : this.beans.getBeansOfType(KvCacheManager.class).values()) {
			manager.setErrorHandler(aspect::getErrorHandler);
		}
		if (aspect instanceof CoherentInterceptor interceptor) {
			interceptor.activate();
			return;
		}
		reportUnreplaced(name, aspect);
		if (aspect.getCacheResolver() == null) {
			// The aspect has not resolved its cache manager yet.
			aspect.afterSingletonsInstantiated();
		}
		aspect.setCacheResolver(withViews(requireNonNull(aspect.getCacheResolver())));
		aspect.setBeanFactory(new NamedBeans(this.beans));
	}

	/**
	 * Views are weaker than our interceptor, so an application must not end up with them
	 * unless it has chosen AspectJ or an interceptor of its own.
	 */
	private static void reportUnreplaced(String name, CacheAspectSupport aspect) {
		Class<?> type = aspect.getClass();
		if (type == CacheInterceptor.class) {
			logger.warn("The caches cannot replace Spring's cache interceptor '" + name + "', because it was created "
					+ "before the bean post-processors or registered as an object. A failed eviction will skip the "
					+ "other evictions of its call, and reactive transactions will not be detected. Define the "
					+ "interceptor with @EnableCaching, and let post-processors inject their dependencies lazily");
		}
		else if (aspect instanceof CacheInterceptor && type.getName().startsWith("org.springframework.cache.")) {
			throw new IllegalStateException("The caches cannot replace Spring's cache interceptor '" + name
					+ "', because they do not know its class " + type.getName() + ". Use a version of Spring that "
					+ "this release of KV Server supports, or select another provider with spring.cache.type");
		}
	}

	private static CacheResolver withViews(CacheResolver resolver) {
		return (context) -> CacheViews.of(resolver.resolveCaches(context).toArray(Cache[]::new), context.getOperation(),
				CacheCall.isBlocking(context.getMethod()));
	}

	/**
	 * The bean factory in which an aspect looks up the resolvers and managers that cache
	 * annotations refer to by name.
	 */
	@SuppressWarnings("serial")
	private static final class NamedBeans extends DefaultListableBeanFactory {

		NamedBeans(BeanFactory parent) {
			super(parent);
		}

		@Override
		public <T> T getBean(String name, Class<T> type) {
			T bean = super.getBean(name, type);
			if (type == CacheResolver.class) {
				return type.cast(withViews((CacheResolver) bean));
			}
			return (type == CacheManager.class) ? type.cast(new NamedManager((CacheManager) bean)) : bean;
		}

	}

	private static final class NamedManager implements CacheManager {

		private final CacheManager manager;

		NamedManager(CacheManager manager) {
			this.manager = manager;
		}

		@Override
		public @Nullable Cache getCache(String name) {
			Cache cache = this.manager.getCache(name);
			return (cache != null) ? CacheViews.of(cache, Caller.ANY_OPERATION, true) : null;
		}

		@Override
		public Collection<String> getCacheNames() {
			return this.manager.getCacheNames();
		}

	}

}
