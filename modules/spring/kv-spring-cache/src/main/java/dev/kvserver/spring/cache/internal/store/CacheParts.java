package dev.kvserver.spring.cache.internal.store;

import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Supplier;

import dev.kvserver.client.internal.call.KvTimer;
import dev.kvserver.spring.cache.internal.call.BoundedWait;
import dev.kvserver.spring.cache.internal.entry.CacheFormat;
import dev.kvserver.spring.cache.internal.entry.EntryId;
import dev.kvserver.spring.cache.internal.local.CacheMiss;
import dev.kvserver.spring.cache.internal.local.ChangeFeed;
import dev.kvserver.spring.cache.internal.local.NearCache;
import org.jspecify.annotations.Nullable;

import org.springframework.cache.interceptor.CacheErrorHandler;

/** The state that all views of a cache share. */
public record CacheParts(CacheFormat format, NearCache copy, CacheLoads loads, CacheWriter writer, KvTimer timer,
		Counts counts, ThreadLocal<@Nullable CacheMiss> lastMiss, BoundedWait boundedWait,
		Supplier<CacheErrorHandler> errorHandler, ChangeFeed feed, AtomicInteger changingTransactions) {

	/**
	 * Called on the thread that changes an entry. Later callers no longer wait for its
	 * load, and the thread's later puts no longer follow its last miss.
	 * @return that miss, if a value may have been loaded after it
	 */
	public @Nullable CacheMiss beforeChange(EntryId id) {
		this.loads.abandon(id);
		CacheMiss last = this.lastMiss.get();
		if (last == null || !(id.equals(last.id()) || id.equals(EntryId.ALL))) {
			return null;
		}
		this.lastMiss.remove();
		return (this.timer.nanoTime() - last.nanos() < SharedValues.MARKER_TIME.toNanos()) ? last : null;
	}

	/** The counters of a cache. */
	public record Counts(LongAdder hits, LongAdder misses, LongAdder puts, LongAdder removals) {

		public Counts() {
			this(new LongAdder(), new LongAdder(), new LongAdder(), new LongAdder());
		}

	}

}
