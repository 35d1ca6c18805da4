package dev.kvserver.spring.cache;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

import dev.kvserver.spring.cache.CacheWriter.Precondition;
import org.jspecify.annotations.Nullable;

import org.springframework.cache.Cache.ValueWrapper;
import org.springframework.cache.support.SimpleValueWrapper;
import org.springframework.util.ClassUtils;

/**
 * What one database transaction has done with one cache. Thread-safe, since an
 * asynchronous method can complete on another thread.
 * <p>
 * Until the commit, other callers read the old rows, and may cache them again. So the
 * transaction evicts at once and again when it ends, and bypasses the common entries of
 * the keys that it has changed. What it puts or loads may never be committed, and stays
 * here until then. Even a committed value can be obsolete: it may come from a snapshot,
 * or another transaction may have committed later but reached the cache first. A value is
 * therefore only published if nobody else has changed its key since the transaction
 * began.
 * <p>
 * A cache without copies hands out its own objects, which the transaction may change in
 * place. A rollback therefore drops the entries that it has read, in this instance only.
 */
final class TransactionCache {

	/** The number of requests that are in flight when a transaction ends. */
	private static final int MAX_PARALLEL_STEPS = 64;

	private final CoherentCache.Parts parts;

	private final FeedPosition start;

	private final boolean readOnly;

	/** Guarded by this, like the following fields. The oldest value is the first. */
	private final Map<EntryId, Value> values = new LinkedHashMap<>();

	private final Map<EntryId, Change> changes = new LinkedHashMap<>();

	/** The entries that were set atomically, and must not outlast a rollback. */
	private final Map<EntryId, Change> tentative = new HashMap<>();

	/** The common entries whose objects this transaction may have changed in place. */
	private final Set<EntryId> read = new HashSet<>();

	private boolean ended;

	private boolean committed;

	/** Whether the store has failed, so that it is not waited for again. */
	private volatile boolean failing;

	TransactionCache(CoherentCache.Parts parts, FeedPosition start, boolean readOnly) {
		this.parts = parts;
		this.start = start;
		this.readOnly = readOnly;
	}

	/** Whether the common entry of a key may be older than this transaction's rows. */
	synchronized boolean bypasses(Object key) {
		return !this.ended && !this.changes.isEmpty() && hasChanged(CacheKeys.id(key));
	}

	private boolean hasChanged(EntryId id) {
		return this.changes.containsKey(id) || this.changes.containsKey(EntryId.ALL);
	}

	/** Whether the load of an entry can be shared with other callers. */
	synchronized boolean sharesLoad(EntryId id) {
		return readsCommittedRows() && !this.values.containsKey(id);
	}

	private boolean readsCommittedRows() {
		return this.ended ? this.committed : this.readOnly && this.changes.isEmpty();
	}

	/** Returns this transaction's value, unless it has expired or its key has changed. */
	synchronized @Nullable ValueWrapper find(CacheMiss lookup) {
		Value value = this.values.get(lookup.id());
		if (value == null) {
			return null;
		}
		CacheMiss miss = value.miss();
		NearCache copy = this.parts.copy();
		boolean current = lookup.epoch() != null && lookup.nanos() - miss.nanos() < copy.timeToLiveNanos()
				&& copy.countChanges(miss.id(), new FeedPosition(miss.epoch(), miss.revision()), Long.MAX_VALUE) == 0;
		return current ? new SimpleValueWrapper(value.kept()) : null;
	}

	/** Notes that the object of a common entry was handed to this transaction. */
	void read(EntryId id, @Nullable Object kept) {
		if (this.readOnly || kept == null || kept instanceof EncodedValue || kept instanceof String
				|| ClassUtils.isPrimitiveWrapper(kept.getClass())) {
			return;
		}
		synchronized (this) {
			this.read.add((this.read.size() < this.parts.copy().maxEntries()) ? id : EntryId.ALL);
		}
	}

	private void dropWhatWasRead() {
		this.read.forEach(this.parts.copy()::drop);
		this.read.clear();
	}

	/**
	 * Takes a value that was loaded after a miss.
	 * @return completes, always normally, when the caller can go on
	 */
	CompletableFuture<?> loaded(CacheMiss miss, @Nullable Object kept) {
		boolean publishes;
		synchronized (this) {
			publishes = readsCommittedRows() && !hasChanged(miss.id());
			keep(new Value(miss, kept, publishes ? Origin.PUBLISHED_LOAD : Origin.LOAD));
		}
		return publishes ? this.parts.loads().fill(miss, kept, this.start) : CompletableFuture.allOf();
	}

	/** Takes the value of a put, after its key was {@linkplain #evicted evicted}. */
	synchronized void put(Object key, EntryId id, @Nullable Object kept) {
		keep(new Value(this.parts.copy().miss(key, id, this.parts.copy().epoch()), kept, Origin.PUT));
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
	synchronized <T> CompletableFuture<T> evicted(EntryId id, CompletableFuture<T> eviction,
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
		Change earlier = this.changes.get(id);
		Change change = new Change((earlier != null) ? earlier.announced() : new AtomicInteger(), report);
		this.changes.put(id, change);
		return count(change, eviction);
	}

	private <T> CompletableFuture<T> count(Change change, CompletableFuture<T> request) {
		return request.whenComplete((result, failure) -> {
			if (failure == null) {
				change.announced().incrementAndGet();
			}
			else {
				this.failing = true;
			}
		});
	}

	/** Notes an entry that others can see already, and that a rollback must evict. */
	synchronized void evictUnlessCommitted(EntryId id, Consumer<RuntimeException> report) {
		this.tentative.put(id, new Change(new AtomicInteger(), report));
	}

	/** Drops all values, since some may reflect rows that were rolled back. */
	synchronized void rolledBackToSavepoint() {
		this.values.clear();
		dropWhatWasRead();
		this.tentative.forEach((id, change) -> {
			var unused = evicted(id, this.parts.writer().evict(id, false, false), change.report());
		});
		this.tentative.clear();
	}

	synchronized boolean hasEnded() {
		return this.ended;
	}

	/**
	 * Repeats the evictions, and publishes the values after a commit.
	 * @param failures gets the exceptions that the error handler throws
	 */
	void end(boolean committed, Consumer<RuntimeException> failures) {
		Map<EntryId, Value> published;
		synchronized (this) {
			this.ended = true;
			this.committed = committed;
			published = committed ? new HashMap<>(this.values) : Map.of();
			this.values.clear();
			if (!this.changes.isEmpty()) {
				this.parts.changingTransactions().decrementAndGet();
			}
			if (!committed) {
				this.tentative.forEach(this.changes::putIfAbsent);
				dropWhatWasRead();
			}
		}
		Steps steps = new Steps(failures);
		Change clear = this.changes.get(EntryId.ALL);
		if (clear != null) {
			steps.add(count(clear, evict(EntryId.ALL)), clear.report());
			steps.await();
		}
		int clears = (clear != null) ? clear.announced().get() : 0;
		this.changes.forEach((id, change) -> {
			Value value = published.get(id);
			if (value != null && value.origin() == Origin.PUT) {
				steps.add(publish(value, clears + change.announced().get()), change.report());
			}
			else if (clear == null) {
				steps.add(evict(id), change.report());
			}
		});
		published.forEach((id, value) -> {
			if (value.origin() == Origin.LOAD && !hasChanged(id)) {
				steps.add(this.parts.loads().fill(value.miss(), value.kept(), this.start), failures);
			}
		});
		steps.await();
	}

	private CompletableFuture<?> evict(EntryId id) {
		this.parts.loads().abandon(id);
		return this.parts.writer().evict(id, waits(), false);
	}

	private CompletableFuture<?> publish(Value value, int ownChanges) {
		CacheMiss miss = value.miss();
		this.parts.loads().abandon(miss.id());
		return this.parts.writer()
			.put(miss.key(), miss.id(), value.kept(), null, new Precondition(this.start, ownChanges), waits())
			.thenAccept(this.parts::reportRefusal);
	}

	private boolean waits() {
		return !this.failing && !NonBlockingThreads.isCurrent();
	}

	/** The requests at the end of the transaction. A failure skips none of them. */
	private final class Steps {

		private final List<Runnable> running = new ArrayList<>();

		private final Consumer<RuntimeException> failures;

		Steps(Consumer<RuntimeException> failures) {
			this.failures = failures;
		}

		void add(CompletableFuture<?> request, Consumer<RuntimeException> report) {
			if (!waits()) {
				CoherentCache.reportLater(request, report);
				return;
			}
			this.running.add(() -> {
				try {
					CoherentCache.join(request);
				}
				catch (RuntimeException ex) {
					TransactionCache.this.failing = true;
					report.accept(ex);
				}
			});
			if (this.running.size() == MAX_PARALLEL_STEPS) {
				await();
			}
		}

		void await() {
			for (Runnable step : this.running) {
				try {
					step.run();
				}
				catch (RuntimeException ex) {
					this.failures.accept(ex);
				}
			}
			this.running.clear();
		}

	}

	private enum Origin {

		PUT, LOAD, PUBLISHED_LOAD

	}

	/** A value, which is valid until its key changes after the miss. */
	private record Value(CacheMiss miss, @Nullable Object kept, Origin origin) {

	}

	/** A changed entry, with the number of this transaction's announcements of it. */
	private record Change(AtomicInteger announced, Consumer<RuntimeException> report) {

	}

}
