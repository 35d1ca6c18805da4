package dev.kvserver.spring.cache.internal.local;

import dev.kvserver.spring.cache.internal.entry.EntryId;
import org.jspecify.annotations.Nullable;

/**
 * A lookup that has found nothing. It decides whether the value that is loaded afterwards
 * may still be stored.
 *
 * @param key the key
 * @param id identifies the entry
 * @param epoch the epoch of the lookup; {@code null} if the value must not be stored
 * @param revision a revision that was committed before the load began
 * @param nanos the time of the lookup
 * @param marker the revision that created the marker of a shared cache, 0 for none
 */
public record CacheMiss(Object key, EntryId id, @Nullable FeedEpoch epoch, long revision, long nanos, long marker) {

	/** The marker value after a store failure. The store is not queried again. */
	public static final long NO_STORE = -1;

	public CacheMiss localOnly() {
		return marked(this.revision, NO_STORE);
	}

	/** Returns this miss for a loader that reads rows as old as the given point. */
	public CacheMiss since(@Nullable FeedPosition start) {
		return (start == null) ? this
				: new CacheMiss(this.key, this.id, (start.epoch() == this.epoch) ? this.epoch : null,
						Math.min(this.revision, start.revision()), this.nanos, this.marker);
	}

	/** Returns a copy of this miss with the given store revision and marker. */
	public CacheMiss marked(long storeRevision, long markerRevision) {
		return new CacheMiss(this.key, this.id, this.epoch, storeRevision, this.nanos, markerRevision);
	}

}
