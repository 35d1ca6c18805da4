package dev.kvserver.spring.cache;

import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.function.Supplier;

import dev.kvserver.client.spi.KvTimer;
import dev.kvserver.spring.cache.CacheLoads.Load;
import dev.kvserver.spring.cache.SharedValues.LookupResult;
import org.jspecify.annotations.Nullable;
import org.springframework.cache.Cache;
import org.springframework.cache.interceptor.CacheErrorHandler;
import org.springframework.cache.interceptor.SimpleCacheErrorHandler;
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

	/** Whether changes wait for the commit of a transaction. */
	private final boolean transactional;

	/** The miss of an invocation. */
	private volatile @Nullable CacheMiss missed;

	CoherentCache(String name, Parts parts, boolean transactional) {
		this(name, parts, Caller.UNKNOWN, true, transactional);
	}

	private CoherentCache(String name, Parts parts, Caller caller, boolean waits, boolean transactional) {
		this.name = name;
		this.parts = parts;
		this.copy = parts.copy();
		this.hits = parts.counts().hits();
		this.caller = caller;
		this.waits = waits;
		this.transactional = transactional;
	}

	/** What the views of a cache share. */
	record Parts(NearCache copy, CacheLoads loads, CacheWriter writer, KvTimer timer, Counts counts,
			ThreadLocal<@Nullable CacheMiss> lastMiss, BoundedWait boundedWait,
			Supplier<CacheErrorHandler> errorHandler) {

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
		return new CoherentCache(this.name, this.parts, loads ? Caller.CACHEABLE : Caller.CHANGE, blocking,
				this.transactional);
	}

	/** Returns a view whose changes wait for the commit of a transaction. */
	CoherentCache transactionAware() {
		return new CoherentCache(this.name, this.parts, this.caller, this.waits, true);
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
		LookupResult found = remember(find(key, CacheKeys.id(key)).join());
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
		EntryId id = CacheKeys.id(key);
		LookupResult late = LookupResult.nothing(this.parts.loads().beginLocally(key, id));
		ValueWrapper value = remember(this.parts.boundedWait().forStore(find(key, id), late)).value();
		return (value != null) ? CompletableFuture.completedFuture(value) : null;
	}

	private @Nullable ValueWrapper hit(Object key) {
		ValueWrapper entry = this.copy.find(key);
		if (entry != null) {
			this.hits.increment();
		}
		return entry;
	}

	private CompletableFuture<LookupResult> find(Object key, EntryId id) {
		ValueWrapper pending = this.parts.writer().pendingValue(id);
		return (pending != null) ? CompletableFuture.completedFuture(LookupResult.local(bypass(key, id), pending))
				: this.parts.loads().begin(key, id).thenCompose(this.parts.loads()::find);
	}

	/** Returns a miss after which nothing is stored. */
	private CacheMiss bypass(Object key, EntryId id) {
		return this.copy.miss(key, id, null);
	}

	private LookupResult remember(LookupResult found) {
		if (this.caller == Caller.CACHEABLE) {
			this.missed = found.miss();
		}
		return count(found);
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
		Load own = new Load(this.parts.loads().begin(key, CacheKeys.id(key)).join(), Thread.currentThread());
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
				fillOrReport(found.miss(), value).join();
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
		EntryId id = CacheKeys.id(key);
		ValueWrapper pending = this.parts.writer().pendingValue(id);
		if (pending != null) {
			this.hits.increment();
			return CompletableFuture.completedFuture((T) pending.get());
		}
		Load own = new Load(this.parts.boundedWait().forStore(this.parts.loads().begin(key, id), bypass(key, id)),
				null);
		Load load = this.parts.loads().join(own);
		if (load == own) {
			loadAsync(own, valueLoader);
		}
		else {
			this.hits.increment();
		}
		return (CompletableFuture<T>) load.value.copy();
	}

	/** Calls the loader on this thread. Callers get its value before the store does. */
	private <T> void loadAsync(Load load, Supplier<CompletableFuture<T>> loader) {
		var unused = CompletableFuture.completedFuture(load).thenCompose((own) -> {
			LookupResult found = count(this.parts.boundedWait()
				.forLoad(this.parts.loads().claim(own), LookupResult.nothing(own.miss.localOnly())));
			if (found.value() != null) {
				complete(own, found.value().get(), CompletableFuture.completedFuture(null));
				return CompletableFuture.allOf();
			}
			return loader.get().thenAccept((value) -> complete(own, value, fillOrReport(found.miss(), value)));
		}).whenComplete((done, failure) -> {
			if (failure != null) {
				this.parts.loads().end(load);
				load.value.completeExceptionally(failure);
			}
		});
	}

	private void complete(Load load, @Nullable Object value, CompletableFuture<?> stored) {
		this.parts.loads().close(load);
		var unused = stored.thenRun(() -> this.parts.loads().end(load));
		load.value.complete(value);
	}

	/** Spring would take an exception for one of the loader, and not ask the handler. */
	private CompletableFuture<?> fillOrReport(CacheMiss miss, @Nullable Object value) {
		try {
			return fill(miss, value);
		}
		catch (RuntimeException ex) {
			errorHandler().handleCachePutError(ex, this, miss.key(), value);
			return CompletableFuture.completedFuture(null);
		}
	}

	private CompletableFuture<?> fill(CacheMiss miss, @Nullable Object value) {
		this.parts.counts().puts().increment();
		return this.parts.loads().fill(miss, value);
	}

	@Override
	public void put(Object key, @Nullable Object value) {
		Consumer<RuntimeException> report = (ex) -> errorHandler().handleCachePutError(ex, this, key, value);
		if (this.caller != Caller.CACHEABLE) {
			EntryId id = CacheKeys.id(key);
			change(() -> write(key, id, value), id, report);
			return;
		}
		// There is no miss if the lookup has failed, or was not made.
		CacheMiss miss = this.missed;
		if (miss != null && miss.key().equals(key)) {
			change(() -> fill(miss, value), miss.id(), report);
		}
	}

	private CompletableFuture<?> write(Object key, EntryId id, @Nullable Object value) {
		CacheMiss earlier = takeLastMiss(id);
		this.parts.loads().abandon(id);
		this.parts.counts().puts().increment();
		// Other caches accept large values, so only a handler of the application hears of
		// them.
		boolean handled = errorHandler().getClass() != SimpleCacheErrorHandler.class
				&& (this.caller == Caller.CHANGE || isInTransaction());
		return this.parts.writer().put(key, id, value, earlier, this.waits).thenAccept((refusal) -> {
			if (refusal != null && handled) {
				throw refusal;
			}
		});
	}

	/**
	 * Returns the miss of this thread that the value of a put may have been loaded after.
	 */
	private @Nullable CacheMiss takeLastMiss(EntryId id) {
		CacheMiss last = this.parts.lastMiss().get();
		if (last == null || !(id.equals(last.id()) || id.equals(EntryId.ALL))) {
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
		EntryId id = CacheKeys.id(key);
		change(() -> remove(id), id, (ex) -> errorHandler().handleCacheEvictError(ex, this, key));
	}

	@Override
	public boolean evictIfPresent(Object key) {
		return Boolean.TRUE
			.equals(finish(remove(CacheKeys.id(key)), (ex) -> errorHandler().handleCacheEvictError(ex, this, key)));
	}

	@Override
	public void clear() {
		change(() -> remove(EntryId.ALL), EntryId.ALL, (ex) -> errorHandler().handleCacheClearError(ex, this));
	}

	@Override
	public boolean invalidate() {
		return Boolean.TRUE.equals(finish(remove(EntryId.ALL), (ex) -> errorHandler().handleCacheClearError(ex, this)));
	}

	private CompletableFuture<Boolean> remove(EntryId id) {
		takeLastMiss(id);
		this.parts.loads().abandon(id);
		this.parts.counts().removals().increment();
		return this.parts.writer().evict(id, this.waits);
	}

	/**
	 * Makes a change now, or after the commit.
	 * @param id what to evict if the outcome of the transaction is unknown
	 * @param report gets a failure that occurs after this method has returned
	 */
	private void change(Supplier<CompletableFuture<?>> change, EntryId id, Consumer<RuntimeException> report) {
		if (isInTransaction()) {
			DeferredChange.register(() -> finishOrReport(change, report),
					() -> finishOrReport(() -> remove(id), report));
		}
		else {
			finish(change.get(), report);
		}
	}

	private boolean isInTransaction() {
		return this.transactional && DeferredChange.isInTransaction();
	}

	private void finishOrReport(Supplier<CompletableFuture<?>> change, Consumer<RuntimeException> report) {
		try {
			finish(change.get(), report);
		}
		catch (RuntimeException ex) {
			report.accept(ex);
		}
	}

	/** If the caller must not block, returns {@code null} and reports a failure later. */
	@SuppressWarnings("UnnecessaryMethodReference") // hides the pool from the future
	private @Nullable Object finish(CompletableFuture<?> request, Consumer<RuntimeException> report) {
		if (this.waits) {
			return join(request);
		}
		// On a small machine, the default executor would start a thread for each failure.
		var unused = request.exceptionallyAsync((failure) -> {
			report.accept(unwrap(failure));
			return null;
		}, ForkJoinPool.commonPool()::execute);
		return null;
	}

	private static @Nullable Object join(CompletableFuture<?> request) {
		try {
			return request.join();
		}
		catch (CompletionException ex) {
			throw unwrap(ex);
		}
	}

	private static RuntimeException unwrap(Throwable wrapper) {
		return (wrapper.getCause() instanceof RuntimeException cause) ? cause : new CompletionException(wrapper);
	}

	private CacheErrorHandler errorHandler() {
		return this.parts.errorHandler().get();
	}

}
