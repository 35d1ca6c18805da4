package dev.kvserver.server.internal.store.key;

import java.util.Arrays;

import com.google.protobuf.ByteString;
import org.jspecify.annotations.Nullable;

import dev.kvserver.api.internal.Keys;

/**
 * A half-open range of keys {@code [start, end)} in unsigned byte order. Created from the
 * fields {@code key} and {@code range_end} of a request: if {@code range_end} is empty,
 * the range is a single key. If {@code range_end} is one zero byte, the range has no
 * upper bound. Otherwise, {@code range_end} is the exclusive end.
 * <p>
 * Immutable. The arrays are shared and must not be changed.
 *
 * @see <a href="https://etcd.io/docs/v3.6/learning/api/">etcd API, key ranges</a>
 */
public final class KeyRange {

	private static final byte[] EMPTY = {};

	private static final KeyRange ALL = new KeyRange(EMPTY, null, false);

	private final byte[] start;

	private final byte @Nullable [] end;

	private final boolean single;

	private KeyRange(byte[] start, byte @Nullable [] end, boolean single) {
		this.start = start;
		this.end = end;
		this.single = single;
	}

	/**
	 * Creates the range of a request.
	 * @param key the request's {@code key}
	 * @param rangeEnd the request's {@code range_end}; empty for a single key, one zero
	 * byte for no end
	 * @return the range; {@link #isEmpty() empty} if {@code rangeEnd <= key}
	 */
	public static KeyRange of(ByteString key, ByteString rangeEnd) {
		byte[] start = Bytes.of(key);
		if (rangeEnd.isEmpty()) {
			return single(start);
		}
		boolean open = rangeEnd.size() == 1 && rangeEnd.byteAt(0) == 0;
		return new KeyRange(start, open ? null : Bytes.of(rangeEnd), false);
	}

	public static KeyRange single(byte[] key) {
		return new KeyRange(key, null, true);
	}

	/**
	 * Creates a range.
	 * @param start the first key
	 * @param end the exclusive end, {@code null} for none
	 * @return the range
	 */
	public static KeyRange between(byte[] start, byte @Nullable [] end) {
		return new KeyRange(start, end, false);
	}

	/** Creates the range of all keys with a prefix. An empty prefix matches every key. */
	public static KeyRange prefix(byte[] prefix) {
		ByteString key = Bytes.wrap(prefix);
		return of(key, Keys.prefixEnd(key));
	}

	public static KeyRange all() {
		return ALL;
	}

	/** Returns the inclusive start. */
	public byte[] start() {
		return this.start;
	}

	/**
	 * Returns the exclusive end.
	 * @return the end, {@code null} for none
	 */
	public byte @Nullable [] end() {
		return this.single ? Arrays.copyOf(this.start, this.start.length + 1) : this.end;
	}

	/** Returns the keys that are in both ranges; can be empty. */
	public KeyRange intersection(KeyRange other) {
		byte[] otherEnd = other.end();
		return between((Arrays.compareUnsigned(this.start, other.start) >= 0) ? this.start : other.start,
				(otherEnd != null && isBelowEnd(otherEnd)) ? otherEnd : end());
	}

	/** Returns the part of this range at or after a key. The result can be empty. */
	public KeyRange from(byte[] key) {
		return intersection(between(key, null));
	}

	/** Whether this is a single key, from a request without {@code range_end}. */
	public boolean isSingle() {
		return this.single;
	}

	/**
	 * Whether the range is empty.
	 * @return {@code true} if the end is not after the start
	 */
	public boolean isEmpty() {
		return this.end != null && Arrays.compareUnsigned(this.start, this.end) >= 0;
	}

	/**
	 * Whether {@code key} is in the range.
	 * @param key a key
	 * @return {@code true} if {@code start <= key < end}
	 */
	public boolean contains(byte[] key) {
		if (this.single) {
			return Arrays.equals(this.start, key);
		}
		return Arrays.compareUnsigned(this.start, key) <= 0 && isBelowEnd(key);
	}

	/**
	 * Whether {@code key} is before the end. The start is ignored.
	 * @param key a key
	 * @return {@code true} if there is no end or {@code key < end}
	 */
	public boolean isBelowEnd(byte[] key) {
		if (this.single) {
			return Arrays.compareUnsigned(key, this.start) <= 0;
		}
		return this.end == null || Arrays.compareUnsigned(key, this.end) < 0;
	}

	@Override
	public boolean equals(@Nullable Object other) {
		return other instanceof KeyRange that && Arrays.equals(this.start, that.start)
				&& Arrays.equals(this.end, that.end) && this.single == that.single;
	}

	@Override
	public int hashCode() {
		return 31 * Arrays.hashCode(this.start) + Arrays.hashCode(this.end);
	}

	@Override
	public String toString() {
		return this.single ? Bytes.toText(this.start)
				: "[" + Bytes.toText(this.start) + ", " + ((this.end != null) ? Bytes.toText(this.end) : "∞") + ")";
	}

}
