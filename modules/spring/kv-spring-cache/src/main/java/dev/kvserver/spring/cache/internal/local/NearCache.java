package dev.kvserver.spring.cache.internal.local;

import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Predicate;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import com.github.benmanes.caffeine.cache.RemovalCause;
import dev.kvserver.client.internal.call.HeapLimit;
import dev.kvserver.client.internal.call.KvTimer;
import dev.kvserver.spring.cache.internal.entry.CacheKeys;
import dev.kvserver.spring.cache.internal.entry.EncodedValue;
import dev.kvserver.spring.cache.internal.entry.EntryId;
import org.jspecify.annotations.Nullable;

import org.springframework.cache.Cache.ValueWrapper;

import static java.util.Objects.requireNonNull;

/**
 * The entries of one cache in this instance. Thread-safe; lookups take no lock.
 * <p>
 * Each entry has the revision at which it was current, and only later changes remove it.
 * A change that makes a load obsolete can arrive before that load finishes. The revisions
 * of changes are therefore recorded in fixed-size arrays, indexed by key hash, which need
 * no cleanup. A hash collision is harmless: it only prevents a value from being cached.
 */
public final class NearCache {

	private static final int SLOTS = 2048;

	/** The maximum total size of one cache's encoded values. */
	private static final long MAX_BYTES = HeapLimit.BYTES / 4;

	private final ChangeFeed feed;

	private final KvTimer timer;

	private volatile long timeToLiveNanos;

	private final long maxEntries;

	/** A larger value counts as several entries. */
	private final long bytesPerEntry;

	private final Cache<Object, Entry> entries;

	/** The entries by ID, since a change identifies its entry by the key's text. */
	private final Map<EntryId, Entry> byId = new ConcurrentHashMap<>();

	/** The entries with local keys, which are not in {@link #byId}. */
	private final Map<EntryId, Entry> byLocalId = new ConcurrentHashMap<>();

	private final LongAdder displaced = new LongAdder();

	/** Guarded by this, like the following fields. */
	private final long[] changedAt = new long[SLOTS];

	private final long[] evictedAt = new long[SLOTS];

	/** The revisions at which values in the store were deleted or replaced. */
	private final long[] replacedAt = new long[SLOTS];

	private final ChangeHistory history = new ChangeHistory();

	private long clearedAt;

	private long localClearedAt;

	/** The number of unacknowledged changes of this instance, by id. */
	private final Map<EntryId, Integer> blocked = new HashMap<>();

	private long sweptNanos;

	public NearCache(ChangeFeed feed, KvTimer timer, long maxEntries, Duration timeToLive) {
		this.feed = feed;
		this.timer = timer;
		this.timeToLiveNanos = TimeUnit.NANOSECONDS.convert(timeToLive);
		this.sweptNanos = timer.nanoTime();
		this.maxEntries = maxEntries;
		this.bytesPerEntry = Math.max(1, MAX_BYTES / Math.max(1, maxEntries));
		// Caffeine's own expiry would read the clock a second time in each hit.
		this.entries = Caffeine.newBuilder()
			.maximumWeight(maxEntries)
			.<Object, Entry>weigher((key, entry) -> entry.weight)
			.evictionListener(this::displaced)
			.build();
	}

	private void displaced(@Nullable Object key, @Nullable Entry entry, RemovalCause cause) {
		if (entry != null) {
			index(entry.id).remove(entry.id, entry);
			this.displaced.increment();
		}
	}

	/**
	 * The hot path for hits. Reads the clock: a flag that a timer clears would be
	 * cheaper, but would still be set when a suspended process resumes.
	 */
	public @Nullable Entry find(Object key) {
		long nowNanos = this.timer.nanoTime();
		// Read the epoch first: a later confirmation may already have evicted the entry.
		FeedEpoch epoch = this.feed.confirmed(nowNanos);
		Entry entry = this.entries.getIfPresent(key);
		return (entry != null && epoch != null && entry.epoch == epoch && !entry.isExpired(nowNanos)) ? entry : null;
	}

	/** Called before a value is loaded. */
	public synchronized CacheMiss miss(Object key, EntryId id, @Nullable FeedEpoch epoch) {
		long revision = (epoch != null) ? epoch.revision() : 0;
		return new CacheMiss(key, id, isBlocked(id) ? null : epoch, revision, this.timer.nanoTime(), 0);
	}

	/** Whether the key is unchanged since a miss, as far as this instance knows. */
	public synchronized boolean isCurrent(CacheMiss miss) {
		FeedEpoch epoch = miss.epoch();
		return epoch != null && !epoch.hasEnded() && !isBlocked(miss.id())
				&& Math.max(clearedAt(miss.id()), this.changedAt[slot(miss.id())]) <= miss.revision();
	}

	/** Whether the key is known to have been evicted after a revision. */
	public synchronized boolean isEvictedAfter(EntryId id, long revision) {
		return Math.max(clearedAt(id), this.evictedAt[slot(id)]) > revision;
	}

	/** Whether the known changes of an entry before a revision meet a condition. */
	public synchronized boolean meets(EntryId id, PutCondition condition, long endRevision) {
		FeedEpoch epoch = condition.start().epoch();
		return epoch != null && !epoch.hasEnded() && this.history.meets(id, condition, endRevision);
	}

	/** Stores a value that was loaded after a miss, unless it is obsolete. */
	public void store(CacheMiss miss, @Nullable Object value) {
		store(miss, miss.revision(), value, Long.MAX_VALUE);
	}

	/**
	 * Stores a value, unless it is obsolete.
	 * @param miss the miss; any change after its revision removes the value
	 * @param loadedAt the revision after which an eviction removes the value; at most the
	 * revision of the miss
	 * @param value the value
	 * @param remainingNanos limits the time to live
	 */
	public void store(CacheMiss miss, long loadedAt, @Nullable Object value, long remainingNanos) {
		// Skip a key that the loader has mutated: lookups would find its entry, but
		// evictions would not.
		if (CacheKeys.id(miss.key()).equals(miss.id())) {
			storeIfCurrent(miss, loadedAt, value, remainingNanos);
		}
	}

	private synchronized void storeIfCurrent(CacheMiss miss, long loadedAt, @Nullable Object value,
			long remainingNanos) {
		if (!isCurrent(miss) || isEvictedAfter(miss.id(), loadedAt)
				|| this.replacedAt[slot(miss.id())] > miss.revision()) {
			return;
		}
		long nowNanos = this.timer.nanoTime();
		if (nowNanos - this.sweptNanos >= this.timeToLiveNanos) {
			this.sweptNanos = nowNanos;
			removeIf((entry) -> entry.isExpired(nowNanos));
		}
		Entry entry = new Entry(miss, loadedAt, value, (int) (EncodedValue.sizeBytes(value) / this.bytesPerEntry) + 1,
				nowNanos + Math.min(remainingNanos, this.timeToLiveNanos));
		remove(miss.id(), (previous) -> true);
		index(entry.id).put(entry.id, entry);
		this.entries.put(entry.key, entry);
	}

	/**
	 * Applies a change made by any instance. Idempotent.
	 * @param author {@code null} if it is not known
	 */
	public synchronized void apply(CacheChange change, FeedEpoch epoch, long revision, @Nullable Author author) {
		if (epoch.hasEnded()) {
			return;
		}
		this.history.add(change.id(), revision, author);
		if (change.id().equals(EntryId.ALL)) {
			this.clearedAt = Math.max(this.clearedAt, revision);
		}
		else if (change.id().equals(EntryId.ALL_LOCAL)) {
			this.localClearedAt = Math.max(this.localClearedAt, revision);
		}
		else {
			int slot = slot(change.id());
			this.changedAt[slot] = Math.max(this.changedAt[slot], revision);
			this.evictedAt[slot] = Math.max(this.evictedAt[slot], change.eviction() ? revision : 0);
		}
		remove(change.id(), (entry) -> (change.eviction() ? entry.loadedAt : entry.revision) < revision);
	}

	/**
	 * Removes the copy of a shared value that was deleted or replaced in the store.
	 * Running loads are not invalidated, since the value may only have expired.
	 */
	synchronized void replaced(EntryId id, long revision) {
		this.replacedAt[slot(id)] = revision;
		remove(id, (entry) -> entry.revision < revision);
	}

	/**
	 * Removes one entry or all entries, and prevents them from being stored until each
	 * call of this method is matched by a call of {@link #unblock}.
	 * @return whether there was an entry that had not expired
	 */
	public synchronized boolean block(EntryId id) {
		this.blocked.merge(id, 1, Integer::sum);
		return remove(id, (entry) -> true);
	}

	public synchronized void unblock(EntryId id) {
		this.blocked.computeIfPresent(id, (same, count) -> (count > 1) ? count - 1 : null);
	}

	/** Removes one entry or all entries, although their keys have not changed. */
	public synchronized void drop(EntryId id) {
		remove(id, (entry) -> true);
	}

	/** Called when an epoch has ended. */
	public synchronized void empty() {
		removeIf((entry) -> true);
		Arrays.fill(this.changedAt, 0);
		Arrays.fill(this.evictedAt, 0);
		Arrays.fill(this.replacedAt, 0);
		this.history.clear();
		this.clearedAt = 0;
		this.localClearedAt = 0;
	}

	/** Removes the present entries if the time is shorter than theirs. */
	public synchronized void shortenTimeToLive(Duration time) {
		long nanos = TimeUnit.NANOSECONDS.convert(time);
		if (nanos < this.timeToLiveNanos) {
			this.timeToLiveNanos = nanos;
			removeIf((entry) -> true);
		}
	}

	public long maxEntries() {
		return this.maxEntries;
	}

	public long timeToLiveNanos() {
		return this.timeToLiveNanos;
	}

	/** The number of entries, including expired ones that were not removed yet. */
	public long size() {
		return this.entries.estimatedSize();
	}

	/** The number of entries that were removed to make room. */
	public long displacedCount() {
		return this.displaced.sum();
	}

	private Map<EntryId, Entry> index(EntryId id) {
		return id.isLocal() ? this.byLocalId : this.byId;
	}

	private long clearedAt(EntryId id) {
		return Math.max(this.clearedAt, id.isLocal() ? this.localClearedAt : 0);
	}

	private boolean isBlocked(EntryId id) {
		return this.blocked.containsKey(id) || this.blocked.containsKey(EntryId.ALL);
	}

	private static int slot(EntryId id) {
		return Math.floorMod(id.hashCode(), SLOTS);
	}

	private boolean remove(EntryId id, Predicate<Entry> obsolete) {
		if (id.equals(EntryId.ALL)) {
			return removeIf(obsolete);
		}
		if (id.equals(EntryId.ALL_LOCAL)) {
			return removeIf(this.byLocalId, obsolete);
		}
		Entry entry = index(id).get(id);
		return entry != null && obsolete.test(entry) && remove(entry);
	}

	private boolean removeIf(Predicate<Entry> obsolete) {
		boolean removed = removeIf(this.byId, obsolete);
		return removeIf(this.byLocalId, obsolete) || removed;
	}

	private boolean removeIf(Map<EntryId, Entry> index, Predicate<Entry> obsolete) {
		boolean removed = false;
		for (Entry entry : index.values()) {
			removed |= obsolete.test(entry) && remove(entry);
		}
		return removed;
	}

	private boolean remove(Entry entry) {
		// Invalidate the entry itself, since Caffeine cannot remove it if its key was
		// mutated.
		entry.epoch = null;
		index(entry.id).remove(entry.id, entry);
		return this.entries.asMap().remove(entry.key, entry) && !entry.isExpired(this.timer.nanoTime());
	}

	/** An entry is its own wrapper, so that a hit allocates nothing. */
	public static final class Entry implements ValueWrapper {

		private final Object key;

		private final EntryId id;

		private final @Nullable Object value;

		private final int weight;

		/** Set to {@code null} when the entry is removed. */
		private volatile @Nullable FeedEpoch epoch;

		private final long revision;

		private final long loadedAt;

		private final long deadlineNanos;

		private Entry(CacheMiss miss, long loadedAt, @Nullable Object value, int weight, long deadlineNanos) {
			this.key = miss.key();
			this.id = miss.id();
			this.value = value;
			this.weight = weight;
			this.epoch = requireNonNull(miss.epoch());
			this.revision = miss.revision();
			this.loadedAt = loadedAt;
			this.deadlineNanos = deadlineNanos;
		}

		@Override
		public @Nullable Object get() {
			return this.value;
		}

		public EntryId id() {
			return this.id;
		}

		private boolean isExpired(long nowNanos) {
			return nowNanos - this.deadlineNanos >= 0;
		}

	}

}
