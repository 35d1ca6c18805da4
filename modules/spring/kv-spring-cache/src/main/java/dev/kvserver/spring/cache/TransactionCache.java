package dev.kvserver.spring.cache;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

import dev.kvserver.api.internal.Futures;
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
 * The value of a changed key is never published, since a commit does not prove that the
 * change was stored: after an error that the application has caught, PostgreSQL rolls
 * back and reports success. Any other value may come from an old snapshot, so it is only
 * published if nobody has changed its key since the transaction began.
 */
final class TransactionCache {

	/** The number of requests that are in flight when a transaction ends. */
	private static final int MAX_PARALLEL_STEPS = 64;

	private final CoherentCache.Parts parts;

	private final FeedPosition start;

	private final boolean readOnly;

	/** Guarded by this, like the following fields. The oldest value is the first. */
	private final Map<EntryId, Value> values = new LinkedHashMap<>();

	/** The changed entries, each with the receiver of a failure of its last eviction. */
	private final Map<EntryId, Consumer<RuntimeException>> changes = new LinkedHashMap<>();

	/** The entries that were set atomically, and must not outlast a rollback. */
	private final Map<EntryId, Consumer<RuntimeException>> tentative = new HashMap<>();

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

	/**
	 * Takes a value that was loaded after a miss.
	 * @return completes, always normally, when the caller can go on
	 */
	CompletableFuture<?> loaded(CacheMiss miss, @Nullable Object kept) {
		boolean publishes;
		synchronized (this) {
			publishes = readsCommittedRows() && !hasChanged(miss.id());
			keep(new Value(miss, kept, publishes));
		}
		return publishes ? this.parts.loads().fill(miss, kept, this.start) : CompletableFuture.allOf();
	}

	/**
	 * Keeps the value of a put for this transaction alone, after its key was
	 * {@linkplain #evicted evicted}.
	 */
	synchronized void put(Object key, EntryId id, @Nullable Object kept) {
		keep(new Value(this.parts.copy().miss(key, id, this.parts.feed().epoch()), kept, false));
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
		this.changes.put(id, report);
		return eviction.whenComplete((result, failure) -> {
			if (failure != null) {
				this.failing = true;
			}
		});
	}

	/** Notes an entry that others can see already, and that a rollback must evict. */
	synchronized void evictUnlessCommitted(EntryId id, Consumer<RuntimeException> report) {
		this.tentative.put(id, report);
	}

	/** Drops all values, since some may reflect changes that were rolled back. */
	synchronized void dropValues() {
		this.values.clear();
	}

	synchronized void rolledBackToSavepoint() {
		dropValues();
		this.tentative.forEach((id, report) -> {
			var unused = evicted(id, this.parts.writer().evict(id, false, false), report);
		});
		this.tentative.clear();
	}

	/**
	 * Repeats the evictions, and publishes the other loads after a commit.
	 * @param failures gets the exceptions that the error handler throws
	 */
	void end(boolean committed, Consumer<RuntimeException> failures) {
		List<Value> committedValues;
		synchronized (this) {
			this.ended = true;
			this.committed = committed;
			committedValues = committed ? List.copyOf(this.values.values()) : List.of();
			this.values.clear();
			if (!this.changes.isEmpty()) {
				this.parts.changingTransactions().decrementAndGet();
			}
			if (!committed) {
				this.tentative.forEach(this.changes::putIfAbsent);
			}
		}
		Steps steps = new Steps(failures);
		this.changes.forEach((id, report) -> {
			if (id.equals(EntryId.ALL) || !this.changes.containsKey(EntryId.ALL)) {
				steps.add(evict(id), report);
			}
		});
		for (Value value : committedValues) {
			if (!value.published() && !hasChanged(value.miss().id())) {
				steps.add(this.parts.loads().fill(value.miss(), value.kept(), this.start), failures);
			}
		}
		steps.await();
	}

	private CompletableFuture<?> evict(EntryId id) {
		this.parts.loads().abandon(id);
		return this.parts.writer().evict(id, waits(), false);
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
					Futures.join(request);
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

	/** A value, which is valid until its key changes after the miss. */
	private record Value(CacheMiss miss, @Nullable Object kept, boolean published) {

	}

}
