package dev.kvserver.spring.cache.internal.view;

import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.function.Supplier;

import dev.kvserver.api.KvException;
import dev.kvserver.api.internal.BlockingCall;
import dev.kvserver.api.internal.Futures;
import dev.kvserver.spring.cache.internal.call.CacheCall;
import dev.kvserver.spring.cache.internal.call.NonBlockingThreads;
import dev.kvserver.spring.cache.internal.entry.CacheKeys;
import dev.kvserver.spring.cache.internal.entry.EncodedValue;
import dev.kvserver.spring.cache.internal.entry.EntryId;
import dev.kvserver.spring.cache.internal.local.Author;
import dev.kvserver.spring.cache.internal.local.CacheMiss;
import dev.kvserver.spring.cache.internal.local.FeedEpoch;
import dev.kvserver.spring.cache.internal.local.FeedPosition;
import dev.kvserver.spring.cache.internal.local.NearCache;
import dev.kvserver.spring.cache.internal.local.PutCondition;
import dev.kvserver.spring.cache.internal.store.CacheLoads;
import dev.kvserver.spring.cache.internal.store.CacheLoads.Load;
import dev.kvserver.spring.cache.internal.store.CacheLoads.Loaded;
import dev.kvserver.spring.cache.internal.store.CacheParts;
import dev.kvserver.spring.cache.internal.store.CacheWriter.Wait;
import dev.kvserver.spring.cache.internal.store.SharedValues.LookupResult;
import dev.kvserver.spring.cache.internal.transaction.CacheTransactions;
import dev.kvserver.spring.cache.internal.transaction.HeldObjects;
import dev.kvserver.spring.cache.internal.transaction.PutCall;
import dev.kvserver.spring.cache.internal.transaction.TransactionCache;
import dev.kvserver.spring.cache.internal.transaction.TransactionSpan;
import org.jspecify.annotations.Nullable;

import org.springframework.cache.Cache;
import org.springframework.cache.Cache.ValueRetrievalException;
import org.springframework.cache.Cache.ValueWrapper;
import org.springframework.cache.interceptor.CacheErrorHandler;
import org.springframework.cache.support.SimpleValueWrapper;
import org.springframework.util.Assert;

import static java.util.Objects.requireNonNull;

/**
 * A cache of the {@code KvCacheManager}. Thread-safe.
 * <p>
 * Spring calls {@code put} both for a changed value, which must be announced to other
 * instances, and for a value that was merely loaded. If loads were announced, instances
 * would evict each other's entries forever. Only the caller can tell the two apart, so
 * each call of an annotated method gets a {@linkplain #forInvocation view} of its own.
 * Any other put is a change.
 * <p>
 * An {@linkplain NonBlockingThreads event loop} never waits. If it calls a method that
 * cannot return a future, that method waits neither for the store nor for loads in other
 * threads.
 */
public final class CoherentCache implements Cache {

	private final String name;

	private final CacheParts parts;

	/** Kept here to shorten the path of a hit. */
	private final NearCache copy;

	private final LongAdder hits;

	private final Caller caller;

	/** Whether the caller is a synchronous method. */
	private final boolean blocking;

	/** Whether this view follows transactions, and keeps the order of concurrent puts. */
	private final boolean transactional;

	/** Is {@code null} without {@code spring-tx}. */
	private final @Nullable CacheTransactions allTransactions;

	/** Is {@code null} if this view does not follow transactions, or there are none. */
	private final @Nullable CacheTransactions transactions;

	/**
	 * The transaction of an asynchronous method, which may complete on another thread.
	 */
	private final @Nullable TransactionCache callersTransaction;

	private final @Nullable HeldObjects callersObjects;

	/** The thread that has created this view, and so has called its method. */
	private final long callersThread = Thread.currentThread().threadId();

	/** Is {@code null} unless the caller is a method whose result may be a change. */
	private final @Nullable PutCall call;

	/** The miss of this view's lookup, or {@code null} if there was none. */
	private volatile @Nullable CacheMiss missed;

	/**
	 * The epoch in which an asynchronous load began, and its revision. They stand in for
	 * a missing lookup: once one cache returns an incomplete future, Spring skips the
	 * lookups in the remaining caches, but still puts the value into them.
	 */
	private final @Nullable FeedEpoch beginEpoch;

	private final long beginRevision;

	public CoherentCache(String name, CacheParts parts, @Nullable CacheTransactions allTransactions,
			boolean transactional) {
		this(name, parts, allTransactions, Caller.UNKNOWN, true, transactional);
	}

	private CoherentCache(String name, CacheParts parts, @Nullable CacheTransactions allTransactions, Caller caller,
			boolean blocking, boolean transactional) {
		this.name = name;
		this.parts = parts;
		this.copy = parts.copy();
		this.hits = parts.counts().hits();
		this.caller = caller;
		this.blocking = blocking;
		this.transactional = transactional;
		this.allTransactions = allTransactions;
		this.transactions = transactional ? allTransactions : null;
		this.beginEpoch = (caller == Caller.CACHEABLE && !blocking) ? parts.feed().epoch() : null;
		this.beginRevision = (this.beginEpoch != null) ? this.beginEpoch.revision() : 0;
		this.callersTransaction = blocking ? null : threadsTransaction();
		this.callersObjects = blocking ? null : threadsObjects();
		this.call = (transactional && (caller == Caller.PUT || caller == Caller.ANY_OPERATION))
				? new PutCall(parts.feed(), this.transactions, blocking, caller == Caller.PUT && blocking) : null;
	}

	/** The kind of caller, which determines whether a put is a load or a change. */
	public enum Caller {

		/**
		 * A put is a change, but its value may have been loaded after the thread's last
		 * miss.
		 */
		UNKNOWN,

		/** A put stores the result of a load. */
		CACHEABLE,

		/** A put is a change. */
		CHANGE,

		/** A put is a change, whose value is computed after the view was created. */
		PUT,

		/**
		 * A put stores the result of a load if it follows a lookup in this view.
		 * Otherwise, it is a change.
		 */
		ANY_OPERATION

	}

	/**
	 * Returns a view for one operation in one call of a method.
	 * @param blocking whether the method is synchronous
	 */
	public CoherentCache forInvocation(Caller operation, boolean blocking) {
		return new CoherentCache(this.name, this.parts, this.allTransactions, operation, blocking, this.transactional);
	}

	/** Returns a view that follows transactions. */
	public CoherentCache transactionAware() {
		return new CoherentCache(this.name, this.parts, this.allTransactions, this.caller, this.blocking, true);
	}

	public boolean followsTransactions() {
		return this.transactions != null;
	}

	public CacheParts parts() {
		return this.parts;
	}

	@Override
	public String getName() {
		return this.name;
	}

	/**
	 * Does not expose the Caffeine cache, since direct changes to it would not reach the
	 * other instances.
	 */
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
		LookupResult found = remember(lookUp(key, id(key)));
		if (this.caller == Caller.UNKNOWN) {
			this.parts.lastMiss().set((found.value() == null) ? found.miss() : null);
		}
		return handOut(found.value());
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
		EntryId id = id(key);
		LookupResult late = LookupResult.nothing(this.parts.loads().beginLocally(key, id));
		CompletableFuture<LookupResult> lookup = this.parts.boundedWait().of(find(key, id), late);
		if (!lookup.isDone()) {
			return lookup.<@Nullable ValueWrapper>thenApply((found) -> handOut(remember(found).value()));
		}
		ValueWrapper value = handOut(remember(lookup.join()).value());
		return (value != null) ? CompletableFuture.completedFuture(value) : null;
	}

	private @Nullable ValueWrapper hit(Object key) {
		if (this.parts.changingTransactions().get() > 0 && isChangedInTransaction(key)) {
			return null;
		}
		NearCache.Entry entry = this.copy.find(key);
		if (entry != null) {
			this.hits.increment();
			hold(entry.id(), entry.get());
		}
		return handOut(entry);
	}

	/** Notes that the caller has the object of an entry, so that a rollback drops it. */
	private void hold(EntryId id, @Nullable Object kept) {
		if (HeldObjects.canChange(kept)) {
			HeldObjects objects = (this.callersObjects != null) ? this.callersObjects : threadsObjects();
			if (objects != null) {
				objects.add(this.copy, id);
			}
		}
	}

	private boolean isChangedInTransaction(Object key) {
		TransactionCache transaction = transaction();
		return transaction != null && transaction.bypasses(key);
	}

	private static @Nullable ValueWrapper handOut(@Nullable ValueWrapper kept) {
		return (kept != null && kept.get() instanceof EncodedValue encoded)
				? new SimpleValueWrapper(EncodedValue.decode(encoded)) : kept;
	}

	private EntryId id(Object key) {
		return this.parts.loads().id(key);
	}

	private LookupResult lookUp(Object key, EntryId id) {
		return NonBlockingThreads.isCurrent() ? findNow(key, id) : find(key, id).join();
	}

	/**
	 * Looks up a key without waiting. If the value arrives from the store later, it is
	 * cached for the next lookup.
	 */
	private LookupResult findNow(Object key, EntryId id) {
		this.parts.feed().keepConfirmed();
		LookupResult late = LookupResult.nothing(this.parts.loads().beginLocally(key, id));
		return find(key, id).getNow(late);
	}

	private CompletableFuture<LookupResult> find(Object key, EntryId id) {
		TransactionCache transaction = transaction();
		boolean changed = transaction != null && transaction.bypasses(key);
		ValueWrapper pending = changed ? null : this.parts.writer().pendingValue(id);
		if (pending != null) {
			return CompletableFuture.completedFuture(LookupResult.local(bypass(key, id), pending));
		}
		return this.parts.loads().begin(key, id).thenCompose((miss) -> {
			ValueWrapper own = (transaction != null) ? transaction.find(miss) : null;
			return (own != null || changed) ? CompletableFuture.completedFuture(LookupResult.local(miss, own))
					: this.parts.loads().find(miss);
		});
	}

	/** Returns a miss after which nothing is stored. */
	private CacheMiss bypass(Object key, EntryId id) {
		return this.copy.miss(key, id, null);
	}

	private LookupResult remember(LookupResult found) {
		if (this.caller == Caller.CACHEABLE || this.caller == Caller.ANY_OPERATION) {
			this.missed = found.miss();
		}
		if (found.value() != null) {
			hold(found.miss().id(), found.value().get());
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
		EntryId id = id(key);
		TransactionCache transaction = transaction();
		boolean shares = !NonBlockingThreads.isCurrent() && (transaction == null || transaction.sharesLoad(id));
		CacheLoads loads = this.parts.loads();
		Load own = new Load(shares ? loads.begin(key, id).join() : bypass(key, id), readsSince(),
				Thread.currentThread());
		Load load = shares ? loads.join(own) : own;
		if (load == own) {
			load(own, valueLoader, shares);
		}
		else if (load.thread == Thread.currentThread()) {
			throw new IllegalStateException("The loader of a key asks the cache '" + this.name + "' for the same key");
		}
		else {
			this.hits.increment();
		}
		try {
			return (T) take(id, await(load.value), load == own);
		}
		catch (InterruptedException ex) {
			throw new ValueRetrievalException(key, valueLoader, KvException.interrupted(ex));
		}
		catch (CompletionException ex) {
			if (load != own && load.interrupted) {
				return get(key, valueLoader);
			}
			if (ex.getCause() instanceof Error error) {
				throw error;
			}
			throw new ValueRetrievalException(key, valueLoader, ex.getCause());
		}
	}

	private @Nullable Object take(EntryId id, Loaded loaded, boolean asOwner) {
		hold(id, loaded.kept());
		return loaded.handOut(asOwner);
	}

	/** Like {@code join()}, but an interrupt ends the wait. */
	private static <T> T await(CompletableFuture<T> future) throws InterruptedException {
		try {
			return future.get();
		}
		catch (ExecutionException ex) {
			throw new CompletionException(ex.getCause());
		}
	}

	/** Calls the loader on this thread, and completes the load. */
	private void load(Load load, Callable<?> loader, boolean shares) {
		try {
			LookupResult found = count(shares ? claim(load) : lookUp(load.miss.key(), load.miss.id()));
			Loaded loaded = (found.value() != null) ? Loaded.found(found.value())
					: fillOrReport(found.miss(), loader.call(), transaction());
			if (!NonBlockingThreads.isCurrent()) {
				loaded.stored().join();
			}
			this.parts.loads().end(load);
			load.value.complete(loaded);
		}
		catch (Throwable ex) {
			this.parts.loads().end(load);
			load.value.completeExceptionally(new CompletionException(ex));
		}
	}

	private LookupResult claim(Load load) {
		try {
			return await(this.parts.loads().claim(load));
		}
		catch (InterruptedException ex) {
			load.interrupted = true;
			throw KvException.interrupted(ex);
		}
	}

	@Override
	@SuppressWarnings("unchecked")
	public <T> CompletableFuture<T> retrieve(Object key, Supplier<CompletableFuture<T>> valueLoader) {
		ValueWrapper hit = hit(key);
		if (hit != null) {
			return CompletableFuture.completedFuture((T) hit.get());
		}
		EntryId id = id(key);
		TransactionCache transaction = transaction();
		if (transaction != null && !transaction.sharesLoad(id)) {
			Load own = new Load(bypass(key, id), null, null);
			loadAsync(own, find(key, id), valueLoader, transaction);
			return own.value.thenApply((loaded) -> (T) take(id, loaded, true));
		}
		FeedPosition start = readsSince();
		ValueWrapper pending = this.parts.writer().pendingValue(id);
		if (pending != null) {
			this.hits.increment();
			return CompletableFuture.completedFuture((T) take(id, Loaded.found(pending), false));
		}
		return this.parts.boundedWait().of(this.parts.loads().begin(key, id), bypass(key, id)).thenCompose((miss) -> {
			Load own = new Load(miss, start, null);
			Load load = this.parts.loads().join(own);
			if (load == own) {
				loadAsync(own, CompletableFuture.completedFuture(own).thenCompose(this.parts.loads()::claim),
						valueLoader, transaction);
			}
			else {
				this.hits.increment();
			}
			return load.value.thenApply((loaded) -> (T) take(id, loaded, load == own));
		});
	}

	/** Loads asynchronously. Callers get the value without waiting until it is stored. */
	private <T> void loadAsync(Load load, CompletableFuture<LookupResult> lookup, Supplier<CompletableFuture<T>> loader,
			@Nullable TransactionCache transaction) {
		LookupResult late = LookupResult.nothing(load.miss.localOnly());
		var unused = this.parts.boundedWait().of(lookup, late).thenApply(this::count).thenCompose((found) -> {
			if (found.value() != null) {
				complete(load, Loaded.found(found.value()));
				return CompletableFuture.allOf();
			}
			return loader.get().thenAccept((value) -> complete(load, fillOrReport(found.miss(), value, transaction)));
		}).whenComplete((done, failure) -> {
			if (failure != null) {
				this.parts.loads().end(load);
				load.value.completeExceptionally(failure);
			}
		});
	}

	private void complete(Load load, Loaded loaded) {
		this.parts.loads().close(load);
		var unused = loaded.stored().thenRun(() -> this.parts.loads().end(load));
		load.value.complete(loaded);
	}

	/**
	 * Stores a loaded value, and passes a failure to the error handler. If the exception
	 * were thrown, Spring would treat it as a loader failure and skip the handler.
	 */
	private Loaded fillOrReport(CacheMiss miss, @Nullable Object value, @Nullable TransactionCache transaction) {
		try {
			return fill(miss, value, transaction);
		}
		catch (RuntimeException ex) {
			errorHandler().handleCachePutError(ex, this, miss.key(), value);
			return new Loaded(value, value, CompletableFuture.allOf());
		}
	}

	private Loaded fill(CacheMiss miss, @Nullable Object value, @Nullable TransactionCache transaction) {
		Object kept = this.parts.format().encode(value);
		this.parts.counts().puts().increment();
		return new Loaded(value, kept, (transaction != null) ? transaction.loaded(miss, kept)
				: this.parts.loads().fill(miss, kept, readsSince()));
	}

	@Override
	public void put(Object key, @Nullable Object value) {
		Consumer<RuntimeException> report = (ex) -> errorHandler().handleCachePutError(ex, this, key, value);
		CacheMiss looked = this.missed;
		if (looked == null && this.caller != Caller.CACHEABLE) {
			CompletableFuture<?> others = evictOtherForms(key, report);
			write(key, value, report);
			finish(others, report);
			return;
		}
		// Nothing is stored if there is no epoch, for example after a failed lookup.
		CacheMiss miss = (looked != null && looked.key().equals(key)) ? looked : new CacheMiss(key, id(key),
				this.beginEpoch, this.beginRevision, this.parts.timer().nanoTime(), CacheMiss.NO_STORE);
		Loaded loaded = fill(miss, value, transaction());
		hold(miss.id(), loaded.kept());
		finish(loaded.stored(), report);
	}

	private void write(Object key, @Nullable Object value, Consumer<RuntimeException> report) {
		EntryId id = id(key);
		CacheMiss earlier = this.parts.beforeChange(id);
		this.parts.counts().puts().increment();
		Object kept;
		try {
			kept = this.parts.format().encode(value);
		}
		catch (RuntimeException ex) {
			// The new value cannot be stored, but the old value is stale, so evict it.
			var unused = evict(id, Wait.NONE, report);
			throw ex;
		}
		TransactionCache transaction = transaction();
		TransactionSpan surrounding = surrounding();
		if ((surrounding != null && surrounding.isRolledBack())
				|| (this.call != null && this.call.mayBeUncommitted())) {
			change(() -> evict(id, Wait.of(waits()), report), report);
			return;
		}
		hold(id, kept);
		PutCondition condition = condition(surrounding);
		if (transaction != null && transaction.isRunning()) {
			change(() -> evict(id, Wait.of(waits()), report), report);
			transaction.put(key, id, value, kept, requireNonNull(condition));
			return;
		}
		CacheMiss miss = (this.caller == Caller.UNKNOWN) ? earlier : null;
		change(() -> this.parts.writer().put(key, id, kept, miss, condition, author(), waits()).copy(), report);
	}

	private @Nullable PutCondition condition(@Nullable TransactionSpan surrounding) {
		if (this.call != null) {
			return this.call.condition(surrounding);
		}
		return (surrounding != null) ? surrounding.condition() : null;
	}

	/**
	 * If the entry is not shared, the value is treated as loaded, so other instances are
	 * not notified. After a transaction has changed the key, it is an ordinary put.
	 */
	@Override
	public @Nullable ValueWrapper putIfAbsent(Object key, @Nullable Object value) {
		EntryId id = id(key);
		if (isChangedInTransaction(key)) {
			ValueWrapper own = get(key);
			if (own == null) {
				put(key, value);
			}
			return own;
		}
		TransactionCache transaction = transaction();
		if (this.parts.writer().isShared(id) && (transaction == null || !transaction.keeps(id))) {
			Assert.state(!NonBlockingThreads.isCurrent(),
					"putIfAbsent on a shared cache waits for the store. Call it on a thread that may block");
			Object found = Futures
				.join(this.parts.writer().putIfAbsent(key, id, this.parts.format().encode(value), author()));
			if (found == null && transaction != null) {
				transaction.evictUnlessCommitted(id, (ex) -> errorHandler().handleCacheEvictError(ex, this, key));
			}
			((found != null) ? this.hits : this.parts.counts().puts()).increment();
			return handOut((ValueWrapper) found);
		}
		AtomicBoolean absent = new AtomicBoolean();
		Object present = get(key, () -> {
			absent.set(true);
			return value;
		});
		return absent.get() ? null : new SimpleValueWrapper(present);
	}

	@Override
	public void evict(Object key) {
		Consumer<RuntimeException> report = (ex) -> errorHandler().handleCacheEvictError(ex, this, key);
		CompletableFuture<?> others = evictOtherForms(key, report);
		remove(CacheKeys.id(key), Wait.FOR_ACKNOWLEDGEMENT, report);
		finish(others, report);
	}

	@Override
	public boolean evictIfPresent(Object key) {
		Consumer<RuntimeException> report = (ex) -> errorHandler().handleCacheEvictError(ex, this, key);
		CompletableFuture<?> others = evictOtherForms(key, report);
		boolean present = remove(CacheKeys.id(key), Wait.FOR_ANSWER, report);
		finish(others, report);
		return present;
	}

	/**
	 * The type of an annotation's key follows from an expression, and so easily differs
	 * from the type under which another method has cached the value.
	 */
	private CompletableFuture<?> evictOtherForms(Object key, Consumer<RuntimeException> report) {
		List<EntryId> ids = (this.caller != Caller.UNKNOWN) ? this.parts.loads().otherForms(key) : List.of();
		ids.forEach(this.parts::beforeChange);
		return CompletableFuture
			.allOf(ids.stream().map((id) -> evict(id, Wait.of(waits()), report)).toArray(CompletableFuture[]::new));
	}

	@Override
	public void clear() {
		remove(EntryId.ALL, Wait.FOR_ACKNOWLEDGEMENT, (ex) -> errorHandler().handleCacheClearError(ex, this));
	}

	@Override
	public boolean invalidate() {
		return remove(EntryId.ALL, Wait.FOR_ANSWER, (ex) -> errorHandler().handleCacheClearError(ex, this));
	}

	/**
	 * Evicts one entry or all entries.
	 * @param wanted what a caller that may block waits for
	 * @param report gets a failure that occurs after this method has returned
	 */
	private boolean remove(EntryId id, Wait wanted, Consumer<RuntimeException> report) {
		this.parts.beforeChange(id);
		this.parts.counts().removals().increment();
		// Spring ignores the result for an annotated method.
		Wait wait = (waits() && this.caller == Caller.UNKNOWN) ? wanted : Wait.of(waits());
		return Boolean.TRUE.equals(change(() -> evict(id, wait, report), report));
	}

	/** Sends an eviction, which the caller's transaction repeats when it ends. */
	private CompletableFuture<Boolean> evict(EntryId id, Wait wait, Consumer<RuntimeException> report) {
		CompletableFuture<Boolean> eviction = this.parts.writer().evict(id, author(), wait);
		TransactionCache transaction = transaction();
		return (transaction != null) ? transaction.evicted(id, eviction, report) : eviction;
	}

	/** Whether a change that this thread makes now waits for the store. */
	private boolean waits() {
		return this.blocking && !NonBlockingThreads.isCurrent() && !CacheCall.isFailing();
	}

	private Author author() {
		TransactionSpan surrounding = surrounding();
		if (surrounding != null) {
			return surrounding.author();
		}
		return this.blocking ? Author.current() : new Author(this.callersThread, Author.now());
	}

	/** Returns the transaction in which, or in whose callback, the caller runs. */
	private @Nullable TransactionSpan surrounding() {
		if (this.callersTransaction != null) {
			return this.callersTransaction.span();
		}
		return (this.transactions != null) ? this.transactions.surrounding() : null;
	}

	private @Nullable TransactionCache transaction() {
		return (this.callersTransaction != null) ? this.callersTransaction : threadsTransaction();
	}

	private @Nullable TransactionCache threadsTransaction() {
		return (this.transactions != null) ? this.transactions.of(this.parts) : null;
	}

	private @Nullable HeldObjects threadsObjects() {
		return (this.transactions != null) ? this.transactions.held() : null;
	}

	/**
	 * How old the rows that this thread reads can be; {@code null} if they are current.
	 */
	private @Nullable FeedPosition readsSince() {
		return (this.transactions != null) ? this.transactions.readsSince() : null;
	}

	/** Sends a change and {@linkplain #finish finishes} it, with no thread in between. */
	private <T extends @Nullable Object> @Nullable Object change(Supplier<CompletableFuture<T>> request,
			Consumer<RuntimeException> report) {
		return finish(waits() ? BlockingCall.drive(request) : request.get(), report);
	}

	/**
	 * Waits for a request and returns its result. If the caller must not block, returns
	 * {@code null} at once, and reports any failure asynchronously.
	 */
	private @Nullable Object finish(CompletableFuture<?> request, Consumer<RuntimeException> report) {
		if (waits()) {
			return Futures.join(request);
		}
		NonBlockingThreads.reportLater(request, report);
		return null;
	}

	private CacheErrorHandler errorHandler() {
		return this.parts.errorHandler().get();
	}

}
