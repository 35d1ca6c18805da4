package dev.kvserver.spring.cache;

import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.Stream;

import javax.cache.configuration.CompleteConfiguration;

import dev.kvserver.spring.cache.internal.local.NearCache;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.ehcache.expiry.ExpiryPolicy;
import org.jspecify.annotations.Nullable;

import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.cache.Cache;
import org.springframework.cache.support.NoOpCache;
import org.springframework.util.Assert;
import org.springframework.util.ClassUtils;

/**
 * Reads the expiry that an application has set in a {@link Cache} bean or for a JCache
 * provider, so that our cache of the same name keeps no entry for longer. Unlike
 * {@link ProviderSettings}, it runs after all beans have been created, since such a bean
 * can depend on the cache manager.
 */
final class ProviderExpiries implements SmartInitializingSingleton {

	private static final Log logger = LogFactory.getLog(ProviderExpiries.class);

	private static final ClassLoader LOADER = ProviderExpiries.class.getClassLoader();

	private static final boolean JCACHE = ClassUtils.isPresent("javax.cache.Cache", LOADER);

	private static final boolean EHCACHE = ClassUtils.isPresent("org.ehcache.Cache", LOADER);

	private final ListableBeanFactory beans;

	/** Complete before a manager gets it, like the following field. */
	private final Map<String, Duration> times = new HashMap<>();

	private final Set<String> unreadable = new HashSet<>();

	ProviderExpiries(ListableBeanFactory beans) {
		this.beans = beans;
	}

	@Override
	public void afterSingletonsInstantiated() {
		Map<String, KvCacheManager> managers = this.beans.getBeansOfType(KvCacheManager.class, false, false);
		if (managers.isEmpty()) {
			return;
		}
		for (Cache cache : this.beans.getBeansOfType(Cache.class, false, false).values()) {
			read(cache.getName(), () -> timesOf(cache));
		}
		if (JCACHE) {
			JCache.readAll(this);
		}
		managers.values().forEach((manager) -> manager.adoptExpiries(this::of));
	}

	private void read(String name, Supplier<Stream<Duration>> expiries) {
		try {
			expiries.get()
				.forEach((time) -> this.times.merge(name, time,
						(one, other) -> (one.compareTo(other) < 0) ? one : other));
		}
		catch (RuntimeException ex) {
			logger.debug("The expiry of the cache '" + name + "' cannot be read", ex);
			this.unreadable.add(name);
		}
	}

	private static Stream<Duration> timesOf(Cache cache) {
		Object store = cache.getNativeCache();
		if (store instanceof com.github.benmanes.caffeine.cache.Cache<?, ?> caffeine) {
			Assert.state(caffeine.policy().expireVariably().isEmpty(), "Each entry has its own expiry");
			return ProviderSettings.fixedTime(caffeine.policy()).stream();
		}
		if (store instanceof ConcurrentHashMap || store instanceof NearCache || store instanceof NoOpCache) {
			return Stream.empty();
		}
		Assert.state(JCACHE, "The provider is not known");
		return JCache.timesOf(store);
	}

	/** Only warns of a cache that is used, and not of each of Hibernate's regions. */
	private @Nullable Duration of(String name) {
		if (this.unreadable.contains(name)) {
			logger.warn("Another provider has a cache '" + name + "', whose expiry cannot be read and does not apply "
					+ "to the cache of KV Server. Set 'kv.cache.caches[" + name + "].time-to-live'");
		}
		return this.times.get(name);
	}

	/** A separate class, so that the outer one can be loaded without JCache. */
	private static final class JCache {

		static void readAll(ProviderExpiries target) {
			for (javax.cache.CacheManager manager : target.beans
				.getBeansOfType(javax.cache.CacheManager.class, false, false)
				.values()) {
				manager.getCacheNames().forEach((name) -> target.read(name, () -> timesOf(manager.getCache(name))));
			}
		}

		@SuppressWarnings("unchecked")
		static Stream<Duration> timesOf(Object store) {
			if (!(store instanceof javax.cache.Cache<?, ?> cache)) {
				throw new IllegalStateException("The provider is not known");
			}
			// Ehcache does not show the expiry from its own configuration through JCache.
			Object ehcache = EHCACHE ? Ehcache.unwrap(cache) : null;
			if (ehcache != null) {
				return Ehcache.timesOf(ehcache);
			}
			CompleteConfiguration<?, ?> configuration = cache.getConfiguration(CompleteConfiguration.class);
			javax.cache.expiry.ExpiryPolicy policy = configuration.getExpiryPolicyFactory().create();
			return Stream.of(policy.getExpiryForCreation(), policy.getExpiryForUpdate(), policy.getExpiryForAccess())
				.filter((time) -> time != null && !time.isEternal())
				.map((time) -> Duration.ofMillis(time.getTimeUnit().toMillis(time.getDurationAmount())));
		}

	}

	/** A separate class, so that the others can be loaded without Ehcache. */
	private static final class Ehcache {

		/** Returns {@code null} for a cache of another provider. */
		static @Nullable Object unwrap(javax.cache.Cache<?, ?> cache) {
			try {
				return cache.unwrap(org.ehcache.Cache.class);
			}
			catch (IllegalArgumentException ex) {
				return null;
			}
		}

		/** A policy that depends on the entry fails without one. */
		@SuppressWarnings("NullAway")
		static Stream<Duration> timesOf(Object cache) {
			ExpiryPolicy<?, ?> policy = ((org.ehcache.Cache<?, ?>) cache).getRuntimeConfiguration().getExpiryPolicy();
			return Stream
				.of(policy.getExpiryForCreation(null, null), policy.getExpiryForUpdate(null, () -> null, null),
						policy.getExpiryForAccess(null, () -> null))
				.filter(Objects::nonNull);
		}

	}

}
