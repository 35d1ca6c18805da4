package dev.kvserver.server.internal.store.auth;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

import org.jspecify.annotations.Nullable;

import dev.kvserver.server.internal.store.key.KeyRange;

/**
 * The union of key ranges, stored as ascending intervals with gaps between them, so that
 * a binary search finds whether the union contains a range. Immutable.
 *
 * <pre>
 * granted:  [a, c) [b, d) [d, f) k        union:  [a, f) [k, k\0)
 * contains: [c, e) yes    [e, g) no       k yes   [k, l) no
 * </pre>
 *
 * Corresponds to etcd's {@code auth/range_perm_cache.go}: adjacent ranges are merged, and
 * the union contains an empty range if it contains its start. (In etcd, this also depends
 * on the shape of its interval tree. It makes no difference, since an empty range has no
 * keys.)
 */
final class KeyIntervals {

	/** Represents an open end, since no range ends at the empty key. */
	private static final byte[] NO_END = {};

	private final byte[][] starts;

	private final byte[][] ends;

	private KeyIntervals(byte[][] starts, byte[][] ends) {
		this.starts = starts;
		this.ends = ends;
	}

	static KeyIntervals of(List<KeyRange> ranges) {
		List<KeyRange> sorted = new ArrayList<>(ranges);
		sorted.sort((left, right) -> Arrays.compareUnsigned(left.start(), right.start()));
		List<byte[]> starts = new ArrayList<>();
		List<byte[]> ends = new ArrayList<>();
		for (KeyRange range : sorted) {
			int last = starts.size() - 1;
			byte[] end = end(range);
			if (last >= 0 && reaches(ends.get(last), range.start())) {
				ends.set(last, reaches(ends.get(last), end) ? ends.get(last) : end);
			}
			else {
				starts.add(range.start());
				ends.add(end);
			}
		}
		return new KeyIntervals(starts.toArray(byte[][]::new), ends.toArray(byte[][]::new));
	}

	private static byte[] end(KeyRange range) {
		byte[] end = range.end();
		return (end != null) ? end : NO_END;
	}

	/**
	 * Whether an interval's end is at or after {@code other}, which is a start or an end.
	 */
	private static boolean reaches(byte[] end, byte[] other) {
		return end == NO_END || (other != NO_END && Arrays.compareUnsigned(end, other) >= 0);
	}

	/** The intervals of several unions together, in ascending order. */
	static List<KeyRange> ranges(List<KeyIntervals> unions) {
		return of(unions.stream().flatMap((union) -> union.ranges().stream()).toList()).ranges();
	}

	/** The intervals that are not empty, in ascending order. */
	private List<KeyRange> ranges() {
		List<KeyRange> ranges = new ArrayList<>();
		for (int i = 0; i < this.starts.length; i++) {
			ranges.add(KeyRange.between(this.starts[i], (this.ends[i] != NO_END) ? this.ends[i] : null));
		}
		return ranges.stream().filter((range) -> !range.isEmpty()).toList();
	}

	/**
	 * Whether each key of a range is in one of several unions. Each union belongs to one
	 * of a user's roles. They are not merged per user, since the memory would grow with
	 * the number of users times the number of permissions.
	 */
	static boolean contains(List<KeyIntervals> unions, KeyRange range) {
		byte[] uncovered = range.start();
		boolean advanced = true;
		while (advanced) {
			advanced = false;
			for (int i = 0; i < unions.size(); i++) {
				byte[] end = unions.get(i).endOfIntervalWith(uncovered);
				if (end != null) {
					if (range.isSingle() || reaches(end, end(range))) {
						return true;
					}
					uncovered = end;
					advanced = true;
				}
			}
		}
		return false;
	}

	private byte @Nullable [] endOfIntervalWith(byte[] key) {
		int found = Arrays.binarySearch(this.starts, key, Arrays::compareUnsigned);
		int interval = (found >= 0) ? found : -found - 2;
		if (interval < 0) {
			return null;
		}
		byte[] end = this.ends[interval];
		return (end == NO_END || Arrays.compareUnsigned(key, end) < 0) ? end : null;
	}

}
