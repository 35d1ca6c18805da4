package dev.kvserver.spring.cache;

import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Supplier;

import dev.kvserver.client.spi.KvTimer;
import dev.kvserver.spring.cache.CacheLoads.Load;
import dev.kvserver.spring.cache.SharedValues.LookupResult;
import org.jspecify.annotations.Nullable;
import org.springframework.cache.Cache;
import org.springframework.cache.support.SimpleValueWrapper;

/**
 * A cache of the {@link KvCacheManager}. Thread-safe.
 * <p>
 * Spring calls {@code put} for a value that has changed, which other instances must hear
 * of, and for one that was merely loaded. If loads were announced, instances would evict
 * each other's entries forever. Only the caller can tell the two apart, so each call of
 * an annotated method gets a {@linkplain #forInvocation view} of its own. Any other put
 * is a change.
 */
final class CoherentCache implements Cache {

	private final String name;

	private final Parts parts;

	/** Kept here to shorten the path of a hit. */
	private final NearCache copy;

	private final LongAdder hits;

	private final Caller caller;

	/** Whether changes and loads wait for the store. */
	private final boolean waits;

	/** The miss of an invocation. */
	private volatile @Nullable CacheMiss missed;

	CoherentCache(String name, Parts parts) {
		this(name, parts, Caller.UNKNOWN, true);
	}

	private CoherentCache(String name, Parts parts, Caller caller, boolean waits) {
		this.name = name;
		this.parts = parts;
		this.copy = parts.copy();
		this.hits = parts.counts().hits();
		this.caller = caller;
		this.waits = waits;
	}

	/** What the views of a cache share. */
	record Parts(NearCache copy, CacheLoads loads, CacheWriter writer, KvTimer timer, Counts counts,
			ThreadLocal<@Nullable CacheMiss> lastMiss) {

	}

	/** The counters of a cache. */
	record Counts(LongAdder hits, LongAdder misses, LongAdder puts, LongAdder removals) {

		Counts() {
			this(new LongAdder(), new LongAdder(), new LongAdder(), new LongAdder());
		}

	}

	/** What a put means. */
	private enum Caller {

		/** A change, though its value may have been loaded after the thread's miss. */
		UNKNOWN,

		/** The result of a load. */
		CACHEABLE,

		/** A change. */
		CHANGE

	}

	/**
	 * Returns a view for one operation in one call of a method.
	 * @param loads whether the operation is {@code @Cacheable}
	 * @param blocking whether the method may block
	 */
	CoherentCache forInvocation(boolean loads, boolean blocking) {
		return new CoherentCache(this.name, this.parts, loads ? Caller.CACHEABLE : Caller.CHANGE, blocking);
	}

	Parts parts() {
		return this.parts;
	}

	@Override
	public String getName() {
		return this.name;
	}

	/** Whoever changed the Caffeine cache directly would bypass the other instances. */
	@Override
	public Object getNativeCache() {
		return this.copy;
	}

	@Override
	public @Nullable ValueWrapper get(Object key) {
		ValueWrapper hit = hit(key);
		if (hit != null) {
			return hit;
		}
		LookupResult found = find(key).join();
		if (this.caller == Caller.UNKNOWN) {
			this.parts.lastMiss().set((found.value() == null) ? found.miss() : null);
		}
		return found.value();
	}

	@Override
	@SuppressWarnings("unchecked")
	public <T> @Nullable T get(Object key, @Nullable Class<T> type) {
		ValueWrapper wrapper = get(key);
		Object value = (wrapper != null) ? wrapper.get() : null;
		if (value != null && type != null && !type.isInstance(value)) {
			throw new IllegalStateException(
					"The cached value is a " + value.getClass().getName() + ", not a " + type.getName());
		}
		return (T) value;
	}

	@Override
	public @Nullable CompletableFuture<?> retrieve(Object key) {
		ValueWrapper hit = hit(key);
		if (hit != null) {
			return CompletableFuture.completedFuture(hit);
		}
		CompletableFuture<@Nullable ValueWrapper> found = find(key).thenApply(LookupResult::value);
		return (found.isDone() && found.join() == null) ? null : detach(found);
	}

	private @Nullable ValueWrapper hit(Object key) {
		ValueWrapper entry = this.copy.find(key);
		if (entry != null) {
			this.hits.increment();
		}
		return entry;
	}

	private CompletableFuture<LookupResult> find(Object key) {
		return this.parts.loads().begin(key).thenCompose(this.parts.loads()::find).thenApply((found) -> {
			if (this.caller == Caller.CACHEABLE) {
				this.missed = found.miss();
			}
			return count(found);
		});
	}

	private LookupResult count(LookupResult found) {
		((found.value() != null) ? this.hits : this.parts.counts().misses()).increment();
		return found;
	}

	@Override
	@SuppressWarnings("unchecked")
	public <T> @Nullable T get(Object key, Callable<T> valueLoader) {
		ValueWrapper hit = hit(key);
		if (hit != null) {
			return (T) hit.get();
		}
		Load own = new Load(this.parts.loads().begin(key).join(), Thread.currentThread());
		Load load = this.parts.loads().join(own);
		if (load == own) {
			load(own, valueLoader);
		}
		else if (load.thread == Thread.currentThread()) {
			throw new IllegalStateException("The loader of a key asks the cache '" + this.name + "' for the same key");
		}
		else {
			this.hits.increment();
		}
		try {
			return (T) load.value.join();
		}
		catch (CompletionException ex) {
			if (ex.getCause() instanceof Error error) {
				throw error;
			}
			throw new ValueRetrievalException(key, valueLoader, ex.getCause());
		}
	}

	/** Calls the loader on this thread, and completes the load. */
	private void load(Load load, Callable<?> loader) {
		try {
			LookupResult found = count(this.parts.loads().claim(load).join());
			Object value = (found.value() != null) ? found.value().get() : loader.call();
			if (found.value() == null) {
				fill(found.miss(), value).join();
			}
			this.parts.loads().end(load);
			load.value.complete(value);
		}
		catch (Throwable ex) {
			this.parts.loads().end(load);
			load.value.completeExceptionally(new CompletionException(ex));
		}
	}

	@Override
	@SuppressWarnings("unchecked")
	public <T> CompletableFuture<T> retrieve(Object key, Supplier<CompletableFuture<T>> valueLoader) {
		ValueWrapper hit = hit(key);
		if (hit != null) {
			return CompletableFuture.completedFuture((T) hit.get());
		}
		return (CompletableFuture<T>) detach(this.parts.loads().begin(key)).thenCompose((miss) -> {
			Load own = new Load(miss, null);
			Load load = this.parts.loads().join(own);
			if (load == own) {
				loadAsync(own, valueLoader);
			}
			else {
				this.hits.increment();
			}
			return load.value;
		});
	}

	private <T> void loadAsync(Load load, Supplier<CompletableFuture<T>> loader) {
		var unused = detach(this.parts.loads().claim(load)).thenApply(this::count)
			.<@Nullable Object>thenCompose(
					(found) -> (found.value() != null) ? CompletableFuture.completedFuture(found.value().get())
							: loader.get()
								.thenCompose((value) -> fill(found.miss(), value).thenApply((stored) -> value)))
			.whenComplete((value, failure) -> {
				this.parts.loads().end(load);
				if (failure != null) {
					load.value.completeExceptionally(failure);
				}
				else {
					load.value.complete(value);
				}
			});
	}

	/** Many lookups wait for one check, so a stage of the caller must not delay them. */
	private static <T extends @Nullable Object> CompletableFuture<T> detach(CompletableFuture<T> future) {
		return future.isDone() ? future : future.thenApplyAsync((value) -> value);
	}

	private CompletableFuture<?> fill(CacheMiss miss, @Nullable Object value) {
		this.parts.counts().puts().increment();
		return this.parts.loads().fill(miss, value);
	}

	@Override
	public void put(Object key, @Nullable Object value) {
		if (this.caller == Caller.CACHEABLE) {
			// There is no miss if the lookup has failed, or was not made.
			CacheMiss miss = this.missed;
			if (miss != null && miss.key().equals(key)) {
				finish(fill(miss, value));
			}
			return;
		}
		String id = CacheKeys.id(key);
		CacheMiss earlier = takeLastMiss(id);
		this.parts.loads().abandon(id);
		this.parts.counts().puts().increment();
		finish(this.parts.writer().put(key, id, value, earlier, this.waits));
	}

	/**
	 * Returns the miss of this thread that the value of a put may have been loaded after.
	 */
	private @Nullable CacheMiss takeLastMiss(String id) {
		CacheMiss last = this.parts.lastMiss().get();
		if (last == null || !(id.equals(last.id()) || id.equals(CacheChange.ALL))) {
			return null;
		}
		this.parts.lastMiss().remove();
		boolean recent = this.parts.timer().nanoTime() - last.nanos() < SharedValues.MARKER_TIME.toNanos();
		return (recent && this.caller == Caller.UNKNOWN) ? last : null;
	}

	/** Like a load, this does not remove the entries of other instances. */
	@Override
	public @Nullable ValueWrapper putIfAbsent(Object key, @Nullable Object value) {
		AtomicBoolean absent = new AtomicBoolean();
		Object present = get(key, () -> {
			absent.set(true);
			return value;
		});
		return absent.get() ? null : new SimpleValueWrapper(present);
	}

	@Override
	public void evict(Object key) {
		finish(remove(CacheKeys.id(key)));
	}

	@Override
	public boolean evictIfPresent(Object key) {
		return Boolean.TRUE.equals(finish(remove(CacheKeys.id(key))));
	}

	@Override
	public void clear() {
		finish(remove(CacheChange.ALL));
	}

	@Override
	public boolean invalidate() {
		return Boolean.TRUE.equals(finish(remove(CacheChange.ALL)));
	}

	private CompletableFuture<Boolean> remove(String id) {
		takeLastMiss(id);
		this.parts.loads().abandon(id);
		this.parts.counts().removals().increment();
		return this.parts.writer().evict(id, this.waits);
	}

	/** Returns {@code null} if the caller must not block. The writer logs failures. */
	private @Nullable Object finish(CompletableFuture<?> request) {
		try {
			return this.waits ? request.join() : null;
		}
		catch (CompletionException ex) {
			throw (ex.getCause() instanceof RuntimeException failure) ? failure : ex;
		}
	}

}
