package dev.kvserver.spring.cache;

import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.CacheLoader;
import com.github.benmanes.caffeine.cache.Caffeine;
import com.github.benmanes.caffeine.cache.CaffeineSpec;
import com.github.benmanes.caffeine.cache.LoadingCache;
import com.github.benmanes.caffeine.cache.Policy;
import org.jspecify.annotations.Nullable;

import dev.kvserver.spring.boot.internal.settings.KvBindHandler;
import dev.kvserver.spring.cache.KvCacheProperties.Settings;
import dev.kvserver.spring.cache.internal.entry.CacheFormat;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.boot.cache.autoconfigure.CacheManagerCustomizer;
import org.springframework.boot.cache.autoconfigure.CacheManagerCustomizers;
import org.springframework.boot.cache.autoconfigure.CacheProperties;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.cache.caffeine.CaffeineCache;
import org.springframework.cache.caffeine.CaffeineCacheManager;
import org.springframework.context.ApplicationContext;
import org.springframework.core.ResolvableType;
import org.springframework.util.ClassUtils;
import org.springframework.util.StringUtils;

import static java.util.Objects.requireNonNull;

/**
 * Takes the names, sizes and expiry of caches from an application's configuration for
 * Caffeine or Redis, where {@code kv.cache} does not set them. An application with Redis
 * settings may rely on receiving copies of cached values, so copying is enabled for it by
 * default.
 * <p>
 * A setting that only lets entries go earlier is ignored. One that decides which value is
 * returned, and that these caches cannot honor, fails the start.
 */
final class ProviderSettings {

	static final String NO_PREFIX = "Remove it. Each cache has its own entries, so methods that rely on the same "
			+ "entries must name the same cache";

	static final String FIXED_TIME = "Remove it, and set the shortest time that it gives in 'kv.cache.time-to-live' or "
			+ "'kv.cache.caches.<name>.time-to-live'";

	private static final String REDIS = "org.springframework.data.redis.cache.RedisCacheManager";

	private ProviderSettings() {
	}

	/**
	 * Returns the format of each cache.
	 * @param loader the loader that Spring Boot would give to Caffeine's caches
	 */
	static Function<String, CacheFormat> copy(ApplicationContext context, CacheProperties common,
			@Nullable CacheLoader<Object, Object> loader, KvCacheProperties target) {
		CaffeineCacheManager caffeine = caffeine(context, common, loader);
		List<String> names = List.copyOf(caffeine.getCacheNames());
		// Read the defaults from a new cache that has no configuration of its own.
		caffeine.setCacheNames(null);
		Limits defaults = limits(caffeine, ProviderSettings.class.getName(), "the default configuration");
		CacheProperties.Redis redisProperties = common.getRedis();
		if (!redisProperties.isUseKeyPrefix()) {
			throw refusal("'spring.cache.redis.use-key-prefix=false'", NO_PREFIX);
		}
		CacheFormat format = CacheFormat.serializing(Objects.toString(redisProperties.getKeyPrefix(), ""),
				redisProperties.isCacheNullValues());
		Optional<RedisSettings> redisBeans = ClassUtils.isPresent(REDIS, context.getClassLoader())
				? RedisSettings.of(context, format) : Optional.empty();
		Binder binder = Binder.get(context.getEnvironment());
		if (!KvBindHandler.bind(binder, "kv.cache.time-to-live", String.class).isBound()) {
			Optional<Duration> redis = redisBeans.flatMap((beans) -> beans.defaultTime())
				.or(() -> Optional.ofNullable(redisProperties.getTimeToLive()))
				.map((time) -> (time.isZero() || time.isNegative()) ? KvCacheManager.MAX_DURATION : clamp(time));
			shortest(Stream.of(defaults.time(), redis)).ifPresent(target::setTimeToLive);
		}
		if (!KvBindHandler.bind(binder, "kv.cache.max-entries", String.class).isBound()) {
			defaults.entries().ifPresent(target::setMaxEntries);
		}
		for (String name : names) {
			Limits limits = limits(caffeine, name, "the cache '" + name + "'");
			Settings settings = target.getCaches().computeIfAbsent(name, target::settingsOf);
			if (settings.getTimeToLive() == null && !limits.time().equals(defaults.time())) {
				limits.time().ifPresent(settings::setTimeToLive);
			}
			if (settings.getMaxEntries() == null && !limits.entries().equals(defaults.entries())) {
				limits.entries().ifPresent(settings::setMaxEntries);
			}
		}
		redisBeans.ifPresent((redis) -> redis.forEachCache((name, time) -> {
			Settings settings = target.getCaches().computeIfAbsent(name, target::settingsOf);
			settings.setTimeToLive(Objects.requireNonNullElse(settings.getTimeToLive(), clamp(time)));
		}));
		if (!KvBindHandler.bind(binder, "kv.cache.copy-values", String.class).isBound()) {
			target.setCopyValues(redisBeans.isPresent()
					|| binder.bind("spring.cache.redis", Bindable.mapOf(String.class, String.class)).isBound());
		}
		return (name) -> redisBeans.map((redis) -> redis.format(name)).orElse(format);
	}

	/** Configures a manager that is only asked for its settings. */
	@SuppressWarnings("unchecked")
	private static CaffeineCacheManager caffeine(ListableBeanFactory beans, CacheProperties common,
			@Nullable CacheLoader<Object, Object> loader) {
		CaffeineCacheManager manager = new CaffeineCacheManager();
		if (loader != null) {
			manager.setCacheLoader(loader);
		}
		String specification = common.getCaffeine().getSpec();
		beans.getBeanProvider(Caffeine.class).ifUnique(manager::setCaffeine);
		beans.getBeanProvider(CaffeineSpec.class).ifUnique(manager::setCaffeineSpec);
		if (StringUtils.hasText(specification)) {
			manager.setCacheSpecification(specification);
		}
		ResolvableType type = ResolvableType.forClassWithGenerics(CacheManagerCustomizer.class,
				CaffeineCacheManager.class);
		return new CacheManagerCustomizers(
				beans.<CacheManagerCustomizer<?>>getBeanProvider(type).orderedStream().toList())
			.customize(manager);
	}

	private static Limits limits(CaffeineCacheManager manager, String name, String owner) {
		Cache<Object, Object> cache = ((CaffeineCache) requireNonNull(manager.getCache(name))).getNativeCache();
		if (cache instanceof LoadingCache) {
			throw refusal("the CacheLoader for Caffeine in " + owner, "Remove it, load the values in the @Cacheable "
					+ "methods, and replace any refreshAfterWrite with expireAfterWrite");
		}
		Policy<Object, Object> policy = cache.policy();
		if (policy.expireVariably().isPresent()) {
			throw refusal("the Expiry for Caffeine in " + owner, FIXED_TIME);
		}
		return new Limits(fixedTime(policy).map(ProviderSettings::clamp),
				policy.eviction().filter((eviction) -> !eviction.isWeighted()).map(Policy.Eviction::getMaximum));
	}

	/** Returns the shorter one of the times after a write and after an access. */
	static Optional<Duration> fixedTime(Policy<?, ?> policy) {
		return shortest(Stream.of(policy.expireAfterWrite(), policy.expireAfterAccess())
			.map((expiry) -> expiry.map(Policy.FixedExpiration::getExpiresAfter)));
	}

	private static Optional<Duration> shortest(Stream<Optional<Duration>> times) {
		return times.flatMap(Optional::stream).min(Duration::compareTo);
	}

	static IllegalStateException refusal(String setting, String step) {
		return new IllegalStateException("The caches of KV Server cannot honor " + setting + ", which decides what "
				+ "a cache returns. " + step + ". To keep the other provider instead, set 'spring.cache.type'");
	}

	static Duration clamp(Duration time) {
		return Duration.ofMillis(Math.max(1, Math.min(time.toMillis(), KvCacheManager.MAX_DURATION.toMillis())));
	}

	private record Limits(Optional<Duration> time, Optional<Long> entries) {

	}

}
