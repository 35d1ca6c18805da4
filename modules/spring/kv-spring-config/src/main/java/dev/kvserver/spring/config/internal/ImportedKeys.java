package dev.kvserver.spring.config.internal;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

import com.google.protobuf.ByteString;
import dev.kvserver.client.data.KvEntry;
import org.jspecify.annotations.Nullable;

/**
 * The keys of the configuration, and which of their changes the application has rejected.
 * Only the application can tell whether a value is usable, and only by trying it. Keys
 * that have changed together are rejected together, and keep their previous values until
 * one of them changes again. Other keys continue to follow the store. Not thread-safe.
 */
final class ImportedKeys {

	/** The entries in the store at the last read. */
	private SortedMap<ByteString, KvEntry> stored = byKey(List.of());

	/** The latest entries that the application has used successfully. */
	private SortedMap<ByteString, KvEntry> accepted = byKey(List.of());

	/** The keys of each rejected change, {@code null} for deleted ones. */
	private final List<Map<ByteString, @Nullable KvEntry>> rejected = new ArrayList<>();

	static SortedMap<ByteString, KvEntry> byKey(Collection<KvEntry> entries) {
		SortedMap<ByteString, KvEntry> sorted = new TreeMap<>(ByteString.unsignedLexicographicalComparator());
		entries.forEach((entry) -> sorted.put(entry.key(), entry));
		return sorted;
	}

	/** Returns the keys that are only in one of the maps, or differ, in their order. */
	static Set<ByteString> changed(Map<ByteString, KvEntry> before, Map<ByteString, KvEntry> after) {
		Set<ByteString> keys = new TreeSet<>(ByteString.unsignedLexicographicalComparator());
		keys.addAll(before.keySet());
		keys.addAll(after.keySet());
		keys.removeIf((key) -> Objects.equals(before.get(key), after.get(key)));
		return keys;
	}

	/**
	 * Records the entries that were read from the store, and forgets each rejected change
	 * if one of its keys has changed again.
	 */
	void update(List<KvEntry> entries) {
		this.stored = byKey(entries);
		this.rejected.removeIf((change) -> change.entrySet()
			.stream()
			.anyMatch((each) -> !Objects.equals(each.getValue(), this.stored.get(each.getKey()))));
	}

	/** Returns the keys of the last read. */
	List<KvEntry> stored() {
		return List.copyOf(this.stored.values());
	}

	/** Returns the keys that the environment should have, in their order. */
	List<KvEntry> wanted() {
		SortedMap<ByteString, KvEntry> wanted = new TreeMap<>(this.stored);
		for (Map<ByteString, @Nullable KvEntry> change : this.rejected) {
			for (ByteString key : change.keySet()) {
				wanted.compute(key, (same, bad) -> this.accepted.get(key));
			}
		}
		return List.copyOf(wanted.values());
	}

	/** Records keys that the application uses without a failure. */
	void accept(List<KvEntry> entries) {
		this.accepted = byKey(entries);
	}

	/** Returns the keys of the last {@link #accept}. */
	List<KvEntry> accepted() {
		return List.copyOf(this.accepted.values());
	}

	/** Rejects all changes since {@link #accept}, and returns their keys. */
	Set<ByteString> reject(List<KvEntry> applied) {
		Map<ByteString, KvEntry> failed = byKey(applied);
		Set<ByteString> keys = changed(this.accepted, failed);
		if (!keys.isEmpty()) {
			Map<ByteString, @Nullable KvEntry> change = new HashMap<>();
			keys.forEach((key) -> change.put(key, failed.get(key)));
			this.rejected.add(change);
		}
		return keys;
	}

	/** Lets all keys follow the store again. */
	void forgetRejections() {
		this.rejected.clear();
	}

	/** Returns the keys whose changes are rejected. */
	List<RejectedKey> held() {
		List<RejectedKey> held = new ArrayList<>();
		this.rejected.forEach((change) -> change.forEach((key, entry) -> held.add(new RejectedKey(key, entry,
				"the application has failed to use this change, and keeps the previous value"))));
		return held;
	}

}
