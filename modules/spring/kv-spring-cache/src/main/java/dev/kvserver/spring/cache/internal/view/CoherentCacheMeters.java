package dev.kvserver.spring.cache.internal.view;

import java.util.concurrent.atomic.LongAdder;

import dev.kvserver.spring.cache.internal.store.CacheParts;
import dev.kvserver.spring.cache.internal.store.CacheWriter;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tag;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.micrometer.core.instrument.binder.cache.CacheMeterBinder;
import org.springframework.boot.cache.metrics.CacheMeterBinderProvider;

/** The meters of a cache, with the names that Spring Boot's other caches have. */
public final class CoherentCacheMeters extends CacheMeterBinder<CoherentCache> {

	private final CacheParts parts;

	CoherentCacheMeters(CoherentCache cache, Iterable<Tag> tags) {
		super(cache, cache.getName(), tags);
		this.parts = cache.parts();
	}

	@Override
	protected Long size() {
		return this.parts.copy().size();
	}

	@Override
	protected long hitCount() {
		return this.parts.counts().hits().sum();
	}

	@Override
	protected Long missCount() {
		return this.parts.counts().misses().sum();
	}

	@Override
	protected Long evictionCount() {
		return this.parts.copy().displacedCount();
	}

	@Override
	protected long putCount() {
		return this.parts.counts().puts().sum();
	}

	@Override
	protected void bindImplementationSpecificMetrics(MeterRegistry registry) {
		FunctionCounter.builder("cache.removals", this.parts.counts().removals(), LongAdder::sum)
			.tags(getTagsWithCacheName())
			.description("Cache removals")
			.register(registry);
		FunctionCounter.builder("kv.cache.changes.failed", this.parts.writer(), CacheWriter::failureCount)
			.tags(getTagsWithCacheName())
			.description("Puts and evictions that the store has not acknowledged")
			.register(registry);
	}

	/** Makes Spring Boot bind these meters. */
	public static final class Provider implements CacheMeterBinderProvider<CoherentCache> {

		@Override
		public MeterBinder getMeterBinder(CoherentCache cache, Iterable<Tag> tags) {
			return new CoherentCacheMeters(cache, tags);
		}

	}

}
