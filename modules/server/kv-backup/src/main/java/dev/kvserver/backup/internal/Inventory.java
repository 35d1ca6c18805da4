package dev.kvserver.backup.internal;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

import com.google.common.collect.Comparators;
import org.jspecify.annotations.Nullable;

/**
 * What a listing has found of one timeline: each snapshot, but only totals of the
 * segments. Not changed after the listing.
 */
final class Inventory {

	private final Map<BackupObject, Long> snapshots = new HashMap<>();

	/** The lowest index of an object with each key. */
	private final Map<String, Long> keys = new HashMap<>();

	private @Nullable BackupObject lastSegment;

	private int segmentCount;

	private long sizeBytes;

	/** Notes an object. The order does not matter. */
	void add(BackupObject object, long bytes) {
		this.sizeBytes += bytes;
		this.keys.merge(object.keyId(), object.index(), Math::min);
		if (object.snapshot()) {
			this.snapshots.put(object, bytes);
			return;
		}
		this.segmentCount++;
		if (object.afterIndex() < object.index()) {
			this.lastSegment = (this.lastSegment != null)
					? Comparators.max(this.lastSegment, object, BackupObject.BY_INDEX) : object;
		}
	}

	/** Returns the snapshots with their sizes in bytes. */
	Map<BackupObject, Long> snapshots() {
		return this.snapshots;
	}

	@Nullable BackupObject lastSegment() {
		return this.lastSegment;
	}

	int segmentCount() {
		return this.segmentCount;
	}

	long sizeBytes() {
		return this.sizeBytes;
	}

	/** Returns the ids of the keys, in the order of their first use. */
	List<String> keyIds() {
		return this.keys.entrySet().stream().sorted(Map.Entry.comparingByValue()).map(Map.Entry::getKey).toList();
	}

}
