package dev.kvserver.spring.cache.internal.transaction;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;

import dev.kvserver.api.internal.BlockingCall;
import dev.kvserver.api.internal.Futures;
import dev.kvserver.spring.cache.internal.call.NonBlockingThreads;
import dev.kvserver.spring.cache.internal.entry.CacheKeys;
import dev.kvserver.spring.cache.internal.entry.EncodedValue;
import dev.kvserver.spring.cache.internal.entry.EntryId;
import dev.kvserver.spring.cache.internal.local.Author;
import dev.kvserver.spring.cache.internal.local.CacheMiss;
import dev.kvserver.spring.cache.internal.local.FeedPosition;
import dev.kvserver.spring.cache.internal.local.NearCache;
import dev.kvserver.spring.cache.internal.local.PutCondition;
import dev.kvserver.spring.cache.internal.store.CacheParts;
import dev.kvserver.spring.cache.internal.store.CacheWriter.Wait;
import org.jspecify.annotations.Nullable;

import org.springframework.cache.Cache.ValueWrapper;
import org.springframework.cache.support.SimpleValueWrapper;

/**
 * What one database transaction has done with one cache. Thread-safe, since an
 * asynchronous method can complete on another thread.
 * <p>
 * Until the commit, other callers read the old rows, and may cache them again. So the
 * transaction evicts at once and again when it ends, and bypasses the common entries of
 * the keys that it has changed. What it puts or loads may never be committed, and stays
 * here until then.
 * <p>
 * Even a committed value can be obsolete: it may come from an old snapshot, or another
 * transaction may have committed later but reached the cache first. A put is therefore
 * only published if nobody else has changed its key since the transaction began. For a
 * load, the transaction's own changes count too, since it may have preceded the write.
 */
public final class TransactionCache {

	/** The number of requests that are in flight when a transaction ends. */
	private static final int MAX_PARALLEL_STEPS = 64;

	private final CacheParts parts;

	private final TransactionSpan span;

	private final boolean readOnly;

	/** Guarded by this, like the following fields. The oldest value is the first. */
	private final Map<EntryId, Value> values = new LinkedHashMap<>();

	/** The changed entries, each with the receiver of a failure of its last eviction. */
	private final Map<EntryId, Consumer<RuntimeException>> changes = new LinkedHashMap<>();

	/** The entries that were set atomically, and must not outlast a rollback. */
	private final Map<EntryId, Tentative> tentative = new HashMap<>();

	private boolean ended;

	private boolean committed;

	/** Whether the store has failed, so that it is not waited for again. */
	private volatile boolean failing;

	TransactionCache(CacheParts parts, TransactionSpan span, boolean readOnly) {
		this.parts = parts;
		this.span = span;
		this.readOnly = readOnly;
	}

	public TransactionSpan span() {
		return this.span;
	}

	public synchronized boolean isRunning() {
		return !this.ended;
	}

	/** Whether the transaction has a value that only it knows. */
	public synchronized boolean keeps(EntryId id) {
		Value value = this.values.get(id);
		return value != null && !value.published();
	}

	/** Whether a commit leaves an entry in the cache that a rollback would not. */
	synchronized boolean dependsOnTheCommit() {
		return !this.tentative.isEmpty()
				|| this.values.values().stream().anyMatch((value) -> value.put() != null || isPublishable(value));
	}

	private boolean isPublishable(Value load) {
		return !load.published() && !hasChanged(load.miss().id());
	}

	/** Whether the common entry of a key may be older than this transaction's rows. */
	public synchronized boolean bypasses(Object key) {
		return !this.ended && !this.changes.isEmpty() && hasChanged(CacheKeys.id(key));
	}

	private boolean hasChanged(EntryId id) {
		return this.changes.containsKey(id) || this.changes.containsKey(EntryId.ALL);
	}

	/** Whether the load of an entry can be shared with other callers. */
	public synchronized boolean sharesLoad(EntryId id) {
		return readsCommittedRows() && !this.values.containsKey(id);
	}

	private boolean readsCommittedRows() {
		return this.ended ? this.committed : this.readOnly && this.changes.isEmpty();
	}

	/** Returns this transaction's value, unless it has expired or its key has changed. */
	public synchronized @Nullable ValueWrapper find(CacheMiss lookup) {
		Value value = this.values.get(lookup.id());
		if (value == null) {
			return null;
		}
		CacheMiss miss = value.miss();
		NearCache copy = this.parts.copy();
		// The eviction before a put can still be in flight. Later own changes remove the
		// value themselves.
		PutCondition unchanged = new PutCondition(new FeedPosition(miss.epoch(), miss.revision()),
				(author) -> value.put() != null && value.put().condition().own().test(author), false);
		if (lookup.nanos() - miss.nanos() >= copy.timeToLiveNanos()
				|| !copy.meets(miss.id(), unchanged, Long.MAX_VALUE)) {
			this.values.remove(lookup.id());
			return null;
		}
		return (lookup.epoch() != null) ? new SimpleValueWrapper(value.kept()) : null;
	}

	/**
	 * Takes a value that was loaded after a miss.
	 * @return completes, always normally, when the caller can go on
	 */
	public CompletableFuture<?> loaded(CacheMiss miss, @Nullable Object kept) {
		boolean publishes;
		synchronized (this) {
			publishes = readsCommittedRows() && !hasChanged(miss.id());
			Value present = this.values.get(miss.id());
			// The loader itself may have put the key.
			if (present == null || present.put() == null) {
				keep(new Value(miss, kept, Author.now(), publishes, null));
			}
		}
		return publishes ? this.parts.loads().fill(miss, kept, this.span.start()) : CompletableFuture.allOf();
	}

	/**
	 * Keeps the value of a put until the commit, after its key was {@linkplain #evicted
	 * evicted}.
	 */
	public synchronized void put(Object key, EntryId id, @Nullable Object value, @Nullable Object kept,
			PutCondition condition) {
		FeedPosition now = FeedPosition.of(this.parts.feed().epoch());
		CacheMiss miss = new CacheMiss(key, id, now.epoch(), now.revision(), this.parts.timer().nanoTime(), 0);
		keep(new Value(miss, kept, Author.now(), false, new Put(value, condition)));
	}

	private void keep(Value value) {
		if (!this.ended) {
			this.values.put(value.miss().id(), value);
			if (this.values.size() > this.parts.copy().maxEntries()) {
				this.values.remove(this.values.keySet().iterator().next());
			}
		}
	}

	/**
	 * Notes an eviction, which is repeated when the transaction ends.
	 * @param report gets a failure of that repetition
	 * @return completes like the eviction
	 */
	public synchronized <T> CompletableFuture<T> evicted(EntryId id, CompletableFuture<T> eviction,
			Consumer<RuntimeException> report) {
		if (this.ended) {
			return eviction;
		}
		if (this.changes.isEmpty()) {
			this.parts.changingTransactions().incrementAndGet();
		}
		if (id.equals(EntryId.ALL)) {
			this.values.clear();
		}
		this.values.remove(id);
		this.changes.put(id, report);
		return eviction.whenComplete((result, failure) -> {
			if (failure != null) {
				this.failing = true;
			}
		});
	}

	/** Notes an entry that others can see already, and that a rollback must evict. */
	public synchronized void evictUnlessCommitted(EntryId id, Consumer<RuntimeException> report) {
		this.tentative.put(id, new Tentative(Author.now(), report));
	}

	/** Drops the objects that a transaction which was rolled back may have changed. */
	synchronized void dropChangeableValues() {
		this.values.values().removeIf((value) -> HeldObjects.canChange(value.kept()));
	}

	/** Undoes what has followed a savepoint, which was set at the given time. */
	synchronized void rolledBackTo(long time) {
		dropChangeableValues();
		this.values.values().removeIf((value) -> value.time() > time);
		Map.copyOf(this.tentative).forEach((id, entry) -> {
			if (entry.time() > time) {
				this.tentative.remove(id);
				var unused = evicted(id, evict(id, Wait.NONE), entry.report());
			}
		});
	}

	/**
	 * Publishes the values after a commit, and repeats the evictions of all other keys.
	 * @param failures gets the exceptions that the error handler throws
	 */
	public void end(boolean committed, Consumer<RuntimeException> failures) {
		Map<EntryId, Value> committedValues;
		synchronized (this) {
			this.ended = true;
			this.committed = committed;
			committedValues = committed ? new LinkedHashMap<>(this.values) : Map.of();
			this.values.clear();
			if (!this.changes.isEmpty()) {
				this.parts.changingTransactions().decrementAndGet();
			}
			this.tentative.forEach((id, entry) -> {
				if (!committed || !this.parts.copy().meets(id, this.span.condition(), Long.MAX_VALUE)) {
					this.changes.putIfAbsent(id, entry.report());
				}
			});
		}
		Steps steps = new Steps(failures);
		Consumer<RuntimeException> cleared = this.changes.get(EntryId.ALL);
		if (cleared != null) {
			steps.add(() -> evict(EntryId.ALL, Wait.of(waits())), cleared);
			steps.run();
		}
		this.changes.forEach((id, report) -> {
			Value value = committedValues.get(id);
			if (value != null && value.put() != null && isUnmodified(value.put().original(), value.kept())) {
				PutCondition condition = value.put().condition();
				steps.add(() -> publish(value, condition), report);
			}
			else if (cleared == null) {
				steps.add(() -> evict(id, Wait.of(waits())), report);
			}
		});
		for (Value value : committedValues.values()) {
			if (isPublishable(value)) {
				steps.add(() -> this.parts.loads().fill(value.miss(), value.kept(), this.span.start()), failures);
			}
		}
		steps.run();
	}

	/**
	 * Whether a copy still equals its object. The commit can have changed that, as when
	 * JPA raises the version of an entity, but so can a caller, without storing it.
	 */
	private static boolean isUnmodified(@Nullable Object original, @Nullable Object kept) {
		try {
			return original == null || !(kept instanceof EncodedValue copy)
					|| copy.bytes().equals(copy.codec().encode(original));
		}
		catch (RuntimeException ex) {
			// It could be encoded when it was put.
			return false;
		}
	}

	private CompletableFuture<?> publish(Value value, PutCondition condition) {
		CacheMiss miss = value.miss();
		this.parts.beforeChange(miss.id());
		return this.parts.writer()
			.put(miss.key(), miss.id(), value.kept(), null, condition, this.span.author(), waits());
	}

	private CompletableFuture<Boolean> evict(EntryId id, Wait wait) {
		this.parts.beforeChange(id);
		return this.parts.writer().evict(id, this.span.author(), wait);
	}

	private boolean waits() {
		return !this.failing && !NonBlockingThreads.isCurrent();
	}

	/** The requests at the end of the transaction. A failure skips none of them. */
	private final class Steps {

		private final List<Step> waiting = new ArrayList<>();

		private final Consumer<RuntimeException> failures;

		Steps(Consumer<RuntimeException> failures) {
			this.failures = failures;
		}

		void add(Supplier<CompletableFuture<?>> request, Consumer<RuntimeException> report) {
			if (!waits()) {
				NonBlockingThreads.reportLater(request.get(), report);
				return;
			}
			this.waiting.add(new Step(request, report));
			if (this.waiting.size() == MAX_PARALLEL_STEPS) {
				run();
			}
		}

		/** Sends the waiting requests together, and processes their responses. */
		void run() {
			if (this.waiting.isEmpty()) {
				return;
			}
			CompletableFuture<?>[] sent = new CompletableFuture<?>[this.waiting.size()];
			var unused = BlockingCall.drive(() -> {
				Arrays.setAll(sent, (i) -> this.waiting.get(i).request().get());
				return CompletableFuture.allOf(sent);
			});
			for (int i = 0; i < sent.length; i++) {
				try {
					await(sent[i], this.waiting.get(i).report());
				}
				catch (RuntimeException ex) {
					this.failures.accept(ex);
				}
			}
			this.waiting.clear();
		}

		private void await(CompletableFuture<?> request, Consumer<RuntimeException> report) {
			try {
				Futures.join(request);
			}
			catch (RuntimeException ex) {
				TransactionCache.this.failing = true;
				report.accept(ex);
			}
		}

	}

	private record Step(Supplier<CompletableFuture<?>> request, Consumer<RuntimeException> report) {
	}

	/**
	 * A value, which is valid until its key changes after the miss.
	 *
	 * @param time when it was {@linkplain Author#now() loaded or put}
	 * @param put {@code null} if it was loaded
	 */
	private record Value(CacheMiss miss, @Nullable Object kept, long time, boolean published, @Nullable Put put) {

	}

	private record Put(@Nullable Object original, PutCondition condition) {

	}

	private record Tentative(long time, Consumer<RuntimeException> report) {

	}

}
