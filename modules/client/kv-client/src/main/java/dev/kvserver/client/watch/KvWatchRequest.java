package dev.kvserver.client.watch;

import java.util.List;
import java.util.Set;

import com.google.protobuf.ByteString;
import dev.kvserver.api.internal.Checks;
import dev.kvserver.api.internal.Keys;
import dev.kvserver.client.data.KvEntry;
import org.jspecify.annotations.Nullable;

/**
 * The keys and events to watch. Immutable; methods that change something return a copy.
 */
public final class KvWatchRequest {

	private final Values values;

	private KvWatchRequest(ByteString key, ByteString rangeEnd, long startRevision, @Nullable List<KvEntry> knownValues,
			boolean includesInitialValues, boolean includesPreviousValues, Set<KvEvent.Type> types) {
		Checks.notNegative(startRevision, "startRevision");
		if (knownValues != null && startRevision == 0) {
			throw new IllegalArgumentException("Known values need a start revision");
		}
		if (includesInitialValues && startRevision > 0) {
			throw new IllegalArgumentException("Initial values cannot be combined with a start revision");
		}
		if (types.isEmpty()) {
			throw new IllegalArgumentException("Neither puts nor deletions are watched");
		}
		if ((includesInitialValues || knownValues != null) && !types.contains(KvEvent.Type.PUT)) {
			throw new IllegalArgumentException("Current values are puts, which are not watched");
		}
		this.values = new Values(key, rangeEnd, startRevision, knownValues, includesInitialValues,
				includesPreviousValues, types);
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
	 * @param rangeEnd the exclusive end; empty for a single key, or a zero byte for an
	 * open-ended range
	 * @return the request
	 */
	public static KvWatchRequest range(ByteString key, ByteString rangeEnd) {
		boolean includesInitialValues = false;
		boolean includesPreviousValues = false;
		return new KvWatchRequest(key, rangeEnd, 0, null, includesInitialValues, includesPreviousValues,
				Set.of(KvEvent.Type.PUT, KvEvent.Type.DELETE));
	}

	/** The watched key, or the first key of the range. */
	public ByteString key() {
		return this.values.key();
	}

	/**
	 * The exclusive end of the range. As in etcd, it is empty for a single key, and a
	 * zero byte for an open-ended range.
	 */
	public ByteString rangeEnd() {
		return this.values.rangeEnd();
	}

	/** The first revision to deliver, 0 to start now. */
	public long startRevision() {
		return this.values.startRevision();
	}

	/**
	 * The watched entries as they were just before the start revision; {@code null} if
	 * the caller has not read them.
	 */
	public @Nullable List<KvEntry> knownValues() {
		return this.values.knownValues();
	}

	/** Whether to deliver the current values first, as puts. */
	public boolean includesInitialValues() {
		return this.values.includesInitialValues();
	}

	/** Whether events have the previous value. */
	public boolean includesPreviousValues() {
		return this.values.includesPreviousValues();
	}

	/** The types of events to deliver, at least one. */
	public Set<KvEvent.Type> types() {
		return this.values.types();
	}

	/**
	 * Starts at a revision instead of now.
	 * @param revision the first revision to deliver, above 0
	 * @return the changed request
	 */
	public KvWatchRequest fromRevision(long revision) {
		return new KvWatchRequest(key(), rangeEnd(), revision, null, includesInitialValues(), includesPreviousValues(),
				types());
	}

	/**
	 * Continues from an earlier read of the watched keys, and delivers the changes that
	 * were made since that read.
	 * <p>
	 * The server may have compacted those changes, or may have lost its data since the
	 * read. The listener is then notified of a compaction. It receives a deletion for
	 * each key that is gone, and a put for each existing key.
	 * <p>
	 * Prefer this method to {@link #fromRevision} after a read. A watch that only knows
	 * the revision misses changes if the server loses its data and later reaches the same
	 * revision again.
	 * @param values all entries that the read returned for the watched keys
	 * @param revision the revision of the response, above 0
	 * @return the changed request
	 */
	public KvWatchRequest afterRead(List<KvEntry> values, long revision) {
		return new KvWatchRequest(key(), rangeEnd(), revision + 1, List.copyOf(values), includesInitialValues(),
				includesPreviousValues(), types());
	}

	/**
	 * Delivers the current values first, and then every later change. The current values
	 * are delivered as puts, in the order of the keys.
	 * <p>
	 * While the watch is disconnected, the server may compact the changes that the watch
	 * has missed. The watch then delivers a deletion for each key that is gone, and a put
	 * for each existing key. To know which keys are gone, the watch keeps all keys in
	 * memory, unless deletions are excluded.
	 * @return the changed request
	 */
	public KvWatchRequest initialValues() {
		return new KvWatchRequest(key(), rangeEnd(), startRevision(), knownValues(), true, includesPreviousValues(),
				types());
	}

	/**
	 * Adds the previous value to each event.
	 * @return the changed request
	 */
	public KvWatchRequest previousValues() {
		return new KvWatchRequest(key(), rangeEnd(), startRevision(), knownValues(), includesInitialValues(), true,
				types());
	}

	/**
	 * Excludes deletions.
	 * @return the changed request
	 */
	public KvWatchRequest onlyPuts() {
		return only(Set.of(KvEvent.Type.PUT));
	}

	/**
	 * Excludes puts.
	 * @return the changed request
	 */
	public KvWatchRequest onlyDeletes() {
		return only(Set.of(KvEvent.Type.DELETE));
	}

	/**
	 * Delivers only events of the given types.
	 * @param types the types to deliver, at least one
	 * @return the changed request
	 */
	public KvWatchRequest only(Set<KvEvent.Type> types) {
		return new KvWatchRequest(key(), rangeEnd(), startRevision(), knownValues(), includesInitialValues(),
				includesPreviousValues(), Set.copyOf(types));
	}

	/**
	 * Whether deletions are delivered.
	 * @return {@code true} if they are one of the {@link #types()}
	 */
	public boolean includesDeletes() {
		return types().contains(KvEvent.Type.DELETE);
	}

	@Override
	public boolean equals(@Nullable Object other) {
		return other instanceof KvWatchRequest that && this.values.equals(that.values);
	}

	@Override
	public int hashCode() {
		return this.values.hashCode();
	}

	@Override
	public String toString() {
		return this.values.toString().replaceFirst("Values", "KvWatchRequest");
	}

	/** The request's settings. Two requests are equal if their settings are equal. */
	private record Values(ByteString key, ByteString rangeEnd, long startRevision, @Nullable List<KvEntry> knownValues,
			boolean includesInitialValues, boolean includesPreviousValues, Set<KvEvent.Type> types) {
	}

}
