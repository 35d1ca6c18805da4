package dev.kvserver.spring.cache.internal.transaction;

import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.Set;

import dev.kvserver.spring.cache.internal.entry.CacheKeys;
import dev.kvserver.spring.cache.internal.entry.EncodedValue;
import dev.kvserver.spring.cache.internal.entry.EntryId;
import dev.kvserver.spring.cache.internal.local.NearCache;
import org.jspecify.annotations.Nullable;

/**
 * The entries whose objects a request holds or, outside of requests, a transaction. A
 * cache without copies hands out its own objects, and a transaction may change them in
 * place, so its rollback drops these entries in this instance. Thread-safe, since an
 * asynchronous method can complete on another thread.
 */
public final class HeldObjects {

	/** Guarded by this, like the following field. */
	private final IdentityHashMap<NearCache, Set<EntryId>> entries = new IdentityHashMap<>(4);

	private int rollbacks;

	/** Whether a caller could change the cache by changing an object that it keeps. */
	public static boolean canChange(@Nullable Object kept) {
		return kept != null && !(kept instanceof EncodedValue) && !(kept instanceof String) && !(kept instanceof Enum)
				&& !(kept instanceof Character) && !CacheKeys.isPlain(kept.getClass());
	}

	public synchronized void add(NearCache cache, EntryId id) {
		Set<EntryId> ids = this.entries.computeIfAbsent(cache, (absent) -> new HashSet<>());
		ids.add((ids.size() < cache.maxEntries()) ? id : EntryId.ALL);
	}

	public synchronized boolean isEmpty() {
		return this.entries.isEmpty();
	}

	public synchronized void rolledBack() {
		this.entries.forEach((cache, ids) -> ids.forEach(cache::drop));
		this.entries.clear();
		this.rollbacks++;
	}

	synchronized int rollbacks() {
		return this.rollbacks;
	}

}
