package dev.kvserver.api.internal;

import java.time.Instant;

import org.jspecify.annotations.Nullable;

/**
 * The ids of leases that expire at a fixed time.
 * <p>
 * A lease's time to live is reset after a restart or a leader change, so a reader cannot
 * rely on the lease alone and has to know a value's deadline. Storing the deadline in the
 * value would break other readers, and storing it in a second key would double all
 * requests. However, a client can choose the id of a lease, and every key is returned
 * with its lease id. The deadline is therefore encoded in the id:
 *
 * <pre>
 * | 0 | seconds since 1970: 33 bits | any number: 10 bits | checksum: 20 bits |
 * </pre>
 *
 * The checksum distinguishes these leases from all others. An id has no room for a format
 * level, so a future layout must use a different checksum. This release would find no
 * deadline in an id with the future layout, so a value with that id would expire only
 * when its lease does.
 */
public final class DeadlineLeases {

	/** The number of different ids for each deadline. */
	public static final int NUMBERS = 1 << 10;

	private static final int CHECKSUM_BITS = 20;

	private static final long SECONDS_END = 1L << 33;

	/** The multiplier of the hash: the product's high bits depend on all input bits. */
	private static final long FACTOR = 0x9e3779b97f4a7c15L;

	/**
	 * The earliest deadline. This minimum ensures that a small, manually chosen id is
	 * never read as having a deadline.
	 */
	private static final long MIN_SECONDS = 1L << 30;

	private DeadlineLeases() {
	}

	/**
	 * Returns the id of a lease.
	 * @param deadline the expiration time, between the years 2005 and 2240; fractions of
	 * a second are dropped
	 * @param number distinguishes leases with the same deadline, from 0 (inclusive) to
	 * {@link #NUMBERS} (exclusive)
	 * @return the id, above 0
	 * @throws IllegalArgumentException if the deadline is out of range
	 */
	public static long id(Instant deadline, int number) {
		long seconds = deadline.getEpochSecond();
		if (seconds < MIN_SECONDS || seconds >= SECONDS_END) {
			throw new IllegalArgumentException("deadline: " + deadline + " (expected: between 2005 and 2240)");
		}
		long content = seconds * NUMBERS + number;
		return (content << CHECKSUM_BITS) | checksum(content);
	}

	/**
	 * Returns the deadline of a lease.
	 * @param id the id of any lease, or 0
	 * @return the deadline, or {@code null} if the id has none
	 */
	public static @Nullable Instant deadline(long id) {
		long content = id >> CHECKSUM_BITS;
		long seconds = content / NUMBERS;
		boolean valid = seconds >= MIN_SECONDS && id == ((content << CHECKSUM_BITS) | checksum(content));
		return valid ? Instant.ofEpochSecond(seconds) : null;
	}

	private static long checksum(long content) {
		return (content * FACTOR) >>> (Long.SIZE - CHECKSUM_BITS);
	}

}
