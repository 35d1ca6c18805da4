package dev.kvserver.comparison;

import java.util.concurrent.atomic.AtomicLong;

import com.github.benmanes.caffeine.cache.Caffeine;

import org.springframework.cache.Cache;
import org.springframework.cache.annotation.CachePut;
import org.springframework.cache.annotation.Cacheable;
import org.springframework.cache.caffeine.CaffeineCache;
import org.springframework.stereotype.Component;

/** The methods whose results the application caches. */
@Component
class CachedMethods {

	/** The cache whose values are only in the application. */
	static final String LOCAL = "local";

	/** The cache whose values are in the store. */
	static final String SHARED = "shared";

	private final AtomicLong loads = new AtomicLong();

	/** The local cache of a product that has none, with the limits of KV Server's. */
	static Cache caffeine(String name) {
		return new CaffeineCache(name,
				Caffeine.newBuilder()
					.maximumSize(Workloads.MAX_CACHE_ENTRIES)
					.expireAfterWrite(Workloads.TIME_TO_LIVE)
					.build());
	}

	@Cacheable(LOCAL)
	public String local(String key) {
		this.loads.incrementAndGet();
		return Workloads.VALUE;
	}

	@Cacheable(SHARED)
	public String shared(String key) {
		return Workloads.VALUE;
	}

	@CachePut(SHARED)
	public String update(String key) {
		return Workloads.VALUE;
	}

	/** Returns the number of misses in the local cache. */
	public long loads() {
		return this.loads.get();
	}

}
