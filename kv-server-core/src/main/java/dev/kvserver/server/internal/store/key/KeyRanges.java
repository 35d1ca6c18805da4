package dev.kvserver.server.internal.store.key;

import java.util.ArrayList;
import java.util.List;

/**
 * A set of keys that consists of ranges. Immutable.
 *
 * @param ranges in ascending order; they do not overlap, and none is empty
 */
public record KeyRanges(List<KeyRange> ranges) {

	/** Whether a key is in one of the ranges. */
	public boolean contains(byte[] key) {
		int at = firstEndingAfter(key);
		return at < this.ranges.size() && this.ranges.get(at).contains(key);
	}

	/** Returns the parts of a range that are in this set, in ascending order. */
	public List<KeyRange> clip(KeyRange range) {
		List<KeyRange> parts = new ArrayList<>();
		for (int at = firstEndingAfter(range.start()); at < this.ranges.size(); at++) {
			KeyRange part = this.ranges.get(at).intersection(range);
			if (part.isEmpty()) {
				break;
			}
			parts.add(part);
		}
		return parts;
	}

	private int firstEndingAfter(byte[] key) {
		int low = 0;
		int high = this.ranges.size();
		while (low < high) {
			int middle = (low + high) >>> 1;
			if (this.ranges.get(middle).isBelowEnd(key)) {
				high = middle;
			}
			else {
				low = middle + 1;
			}
		}
		return low;
	}

}
