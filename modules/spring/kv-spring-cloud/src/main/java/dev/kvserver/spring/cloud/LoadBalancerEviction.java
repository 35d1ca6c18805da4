package dev.kvserver.spring.cloud;

import org.springframework.cache.Cache;
import org.springframework.cloud.loadbalancer.cache.LoadBalancerCacheManager;
import org.springframework.cloud.loadbalancer.core.CachingServiceInstanceListSupplier;
import org.springframework.context.ApplicationContext;

/**
 * Evicts services with changed instances from the cache of the load balancer, which would
 * otherwise call old instances for up to 35 seconds.
 */
final class LoadBalancerEviction {

	private final ApplicationContext context;

	LoadBalancerEviction(ApplicationContext context) {
		this.context = context;
	}

	/** Looks up the cache manager in the context, since it cannot be injected. */
	void evict(String service) {
		LoadBalancerCacheManager caches = this.context.getBeanProvider(LoadBalancerCacheManager.class).getIfAvailable();
		Cache cache = (caches != null) ? caches.getCache(CachingServiceInstanceListSupplier.SERVICE_INSTANCE_CACHE_NAME)
				: null;
		if (cache != null) {
			cache.evict(service);
		}
	}

}
