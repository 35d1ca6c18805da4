package dev.kvserver.api.internal;

import java.time.Instant;

import org.jspecify.annotations.Nullable;

/**
 * The ids of leases that end at a fixed time.
 * <p>
 * A lease gets its time to live again after a restart or a change of the leader, so a
 * reader also has to know the deadline of a value. In the value, that would disturb other
 * readers, and a second key would double all requests. But a client can choose the id of
 * a lease, and each key comes with that id. So the id contains the deadline:
 *
 * <pre>
 * | 0 | seconds since 1970: 33 bits | any number: 10 bits | checksum: 20 bits |
 * </pre>
 *
 * The checksum tells these leases from all others. An id has no room for a format level,
 * so another layout needs another checksum. Its values then expire with their leases
 * here.
 */
public final class DeadlineLeases {

	/** The number of different ids for each deadline. */
	public static final int NUMBERS = 1 << 10;

	private static final int CHECKSUM_BITS = 20;

	private static final long SECONDS_END = 1L << 33;

	/** The multiplier of the hash: the product's high bits depend on all input bits. */
	private static final long FACTOR = 0x9e3779b97f4a7c15L;

	/** Small ids, which people choose, never have a deadline. */
	private static final long MIN_SECONDS = 1L << 30;

	private DeadlineLeases() {
	}

	/**
	 * Returns the id of a lease.
	 * @param deadline its end, between the years 2005 and 2240; fractions of a second are
	 * dropped
	 * @param number distinguishes leases with the same end, from 0 to below
	 * {@link #NUMBERS}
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
	 * Returns the end of a lease.
	 * @param id the id of any lease, or 0
	 * @return the end, or {@code null} if the id has none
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
