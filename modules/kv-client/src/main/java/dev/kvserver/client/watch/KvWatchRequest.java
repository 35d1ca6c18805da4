package dev.kvserver.client.watch;

import java.util.List;
import java.util.Set;

import com.google.protobuf.ByteString;
import dev.kvserver.api.KvEntry;
import dev.kvserver.api.internal.Keys;
import org.jspecify.annotations.Nullable;

/**
 * The keys and events to watch. Immutable; methods that change something return a copy.
 *
 * @param key the key, or the first one
 * @param rangeEnd the exclusive end by etcd's rules: empty for one key, a zero byte for
 * no end
 * @param startRevision the first revision to deliver, 0 to start now
 * @param knownValues the watched keys before the start revision, {@code null} if the
 * caller has not read them
 * @param withInitialValues whether to deliver the current values first, as puts
 * @param withPrevious whether events have the previous value
 * @param types the types of events to deliver, at least one
 */
public record KvWatchRequest(ByteString key, ByteString rangeEnd, long startRevision,
		@Nullable List<KvEntry> knownValues, boolean withInitialValues, boolean withPrevious, Set<KvEvent.Type> types) {

	/**
	 * Rejects invalid combinations.
	 */
	public KvWatchRequest {
		types = Set.copyOf(types);
		if (startRevision < 0) {
			throw new IllegalArgumentException("startRevision: " + startRevision + " (expected: 0 or more)");
		}
		if (knownValues != null && startRevision == 0) {
			throw new IllegalArgumentException("Known values need a start revision");
		}
		if (withInitialValues && startRevision > 0) {
			throw new IllegalArgumentException("Initial values cannot be combined with a start revision");
		}
		if (types.isEmpty()) {
			throw new IllegalArgumentException("Neither puts nor deletions are watched");
		}
		if ((withInitialValues || knownValues != null) && !types.contains(KvEvent.Type.PUT)) {
			throw new IllegalArgumentException("Current values are puts, which are not watched");
		}
	}

	/**
	 * Watches one key.
	 * @param key the key, not empty
	 * @return the request
	 */
	public static KvWatchRequest key(String key) {
		return range(Keys.of(key), ByteString.EMPTY);
	}

	/**
	 * Watches all keys with a prefix.
	 * @param prefix the prefix; empty for all keys
	 * @return the request
	 */
	public static KvWatchRequest prefix(String prefix) {
		ByteString bytes = Keys.of(prefix);
		return range(Keys.prefixStart(bytes), Keys.prefixEnd(bytes));
	}

	/**
	 * Watches a range.
	 * @param key the first key, not empty
	 * @param rangeEnd the exclusive end; empty for one key, a zero byte for no end
	 * @return the request
	 */
	public static KvWatchRequest range(ByteString key, ByteString rangeEnd) {
		boolean withInitialValues = false;
		boolean withPrevious = false;
		return new KvWatchRequest(key, rangeEnd, 0, null, withInitialValues, withPrevious,
				Set.of(KvEvent.Type.PUT, KvEvent.Type.DELETE));
	}

	/**
	 * Starts at a revision instead of now.
	 * @param revision the first revision to deliver, above 0
	 * @return the changed request
	 */
	public KvWatchRequest fromRevision(long revision) {
		return new KvWatchRequest(this.key, this.rangeEnd, revision, null, this.withInitialValues, this.withPrevious,
				this.types);
	}

	/**
	 * Delivers the changes after an earlier read of the same keys. If the server has lost
	 * its data since then, or changes were compacted, the listener is notified of a
	 * compaction, and receives missing keys as deletions and all existing ones as puts.
	 * With {@link #fromRevision}, changes would be missed if the server has lost its data
	 * but reaches the revision again.
	 * @param values all watched keys
	 * @param revision the revision of the response, above 0
	 * @return the changed request
	 */
	public KvWatchRequest afterRead(List<KvEntry> values, long revision) {
		return new KvWatchRequest(this.key, this.rangeEnd, revision + 1, List.copyOf(values), this.withInitialValues,
				this.withPrevious, this.types);
	}

	/**
	 * Delivers the current values first, as puts in the order of the keys, and then every
	 * later change. If changes were compacted while the watch was disconnected, it
	 * delivers missing keys as deletions, and all existing ones as puts again. For that
	 * purpose, it remembers the keys, unless deletions are excluded.
	 * @return the changed request
	 */
	public KvWatchRequest initialValues() {
		return new KvWatchRequest(this.key, this.rangeEnd, this.startRevision, this.knownValues, true,
				this.withPrevious, this.types);
	}

	/**
	 * Adds the previous value to each event.
	 * @return the changed request
	 */
	public KvWatchRequest previousValues() {
		return new KvWatchRequest(this.key, this.rangeEnd, this.startRevision, this.knownValues, this.withInitialValues,
				true, this.types);
	}

	/**
	 * Excludes deletions.
	 * @return the changed request
	 */
	public KvWatchRequest onlyPuts() {
		return new KvWatchRequest(this.key, this.rangeEnd, this.startRevision, this.knownValues, this.withInitialValues,
				this.withPrevious, Set.of(KvEvent.Type.PUT));
	}

	/**
	 * Excludes puts.
	 * @return the changed request
	 */
	public KvWatchRequest onlyDeletes() {
		return new KvWatchRequest(this.key, this.rangeEnd, this.startRevision, this.knownValues, this.withInitialValues,
				this.withPrevious, Set.of(KvEvent.Type.DELETE));
	}

	/**
	 * Whether deletions are delivered.
	 * @return {@code true} if they are one of the {@link #types()}
	 */
	public boolean withDeletes() {
		return this.types.contains(KvEvent.Type.DELETE);
	}

}
