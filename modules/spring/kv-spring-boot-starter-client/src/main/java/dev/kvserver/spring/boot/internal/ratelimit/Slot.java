package dev.kvserver.spring.boot.internal.ratelimit;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.zip.CRC32C;

import com.google.protobuf.ByteString;
import dev.kvserver.client.internal.budget.WriteCost;
import dev.kvserver.client.internal.key.KeyFormats;
import dev.kvserver.client.internal.update.Change;
import org.jspecify.annotations.Nullable;

/**
 * The buckets that share a key of the store. The value consists of its format level, the
 * deadline of its lease, the buckets, and a checksum. The level and the checksum have the
 * same positions in all formats, so an unknown format can be distinguished from a value
 * that is not a slot. Times are milliseconds since 1970. Not thread-safe.
 */
final class Slot {

	static final int ID_BYTES = 16;

	static final int MAX_BUCKETS = 16;

	/** The format level that introduced this encoding. */
	private static final byte LEVEL = 1;

	private static final int HEADER_BYTES = 1 + Long.BYTES;

	/**
	 * How long a bucket is usually kept after it is full again. The encoded value stores
	 * a bucket's expiry time minus this duration.
	 */
	static final long IDLE_MILLIS = 10_000;

	/** The id, two times and the length of the state. */
	private static final int BUCKET_HEADER_BYTES = ID_BYTES + 2 * Long.BYTES + Integer.BYTES;

	/** Represents "no expiry", and keeps deadlines within the maximum lease duration. */
	static final long MAX_LIFE_MILLIS = TimeUnit.DAYS.toMillis(50 * 365);

	/** The furthest that another instance's clock is assumed to be ahead. */
	private static final long MAX_AHEAD_MILLIS = TimeUnit.DAYS.toMillis(10 * 365);

	/**
	 * An existing lease is reused if it outlasts the buckets by no more than this time.
	 */
	private static final long SURPLUS_MILLIS = TimeUnit.DAYS.toMillis(1);

	private final Map<ByteString, StoredBucket> buckets = new LinkedHashMap<>();

	private long deadline;

	/** The size of the value that was read, 0 if there was none. */
	private int storedBytes;

	/**
	 * Reads the buckets that have not expired. Returns {@code null} if the value is not a
	 * slot, and fails for a slot of another format. Any writer can compute the checksum,
	 * so it does not replace the checks of lengths and times.
	 */
	static @Nullable Slot decode(ByteString key, ByteString value, long now) {
		ByteBuffer input = value.asReadOnlyByteBuffer().slice();
		int end = value.size() - Integer.BYTES;
		if (end < HEADER_BYTES || input.getInt(end) != checksum(input.slice(0, end))) {
			return null;
		}
		KeyFormats.require(LEVEL, Byte.toUnsignedInt(input.get()), "The rate limit", key);
		Slot slot = new Slot();
		slot.storedBytes = value.size();
		slot.deadline = input.getLong();
		input.limit(end);
		for (int count = 0; input.hasRemaining(); count++) {
			if (count == MAX_BUCKETS || input.remaining() < BUCKET_HEADER_BYTES) {
				return null;
			}
			ByteString id = ByteString.copyFrom(input, ID_BYTES);
			long changedAt = input.getLong();
			long idleFrom = input.getLong();
			int length = input.getInt();
			if (length < 0 || length > input.remaining() || changedAt > now + MAX_AHEAD_MILLIS
					|| idleFrom > now + MAX_AHEAD_MILLIS + MAX_LIFE_MILLIS) {
				return null;
			}
			StoredBucket bucket = new StoredBucket(changedAt, idleFrom + IDLE_MILLIS,
					ByteString.copyFrom(input, length));
			if (now < bucket.expiresAt()) {
				slot.buckets.put(id, bucket);
			}
		}
		return slot;
	}

	/**
	 * Returns the budget cost of writing this slot. A bucket that is in use may always
	 * change, even if it grows.
	 */
	WriteCost cost(boolean hasNewBucket) {
		return new WriteCost((this.storedBytes == 0) ? 1 : 0, size(), hasNewBucket ? this.storedBytes : size());
	}

	private int size() {
		int size = HEADER_BYTES + Integer.BYTES;
		for (StoredBucket bucket : this.buckets.values()) {
			size += BUCKET_HEADER_BYTES + bucket.state().size();
		}
		return size;
	}

	private ByteString encode() {
		ByteBuffer output = ByteBuffer.allocate(size()).put(LEVEL).putLong(this.deadline);
		this.buckets.forEach((id, bucket) -> {
			id.copyTo(output);
			output.putLong(bucket.changedAt()).putLong(bucket.expiresAt() - IDLE_MILLIS).putInt(bucket.state().size());
			bucket.state().copyTo(output);
		});
		return ByteString.copyFrom(output.putInt(checksum(output.slice(0, output.position()))).flip());
	}

	private static int checksum(ByteBuffer bytes) {
		CRC32C checksum = new CRC32C();
		checksum.update(bytes);
		return (int) checksum.getValue();
	}

	@Nullable StoredBucket get(ByteString id) {
		return this.buckets.get(id);
	}

	boolean remove(ByteString id) {
		return this.buckets.remove(id) != null;
	}

	/** Stores a bucket. The slot must not be written while it {@link #isOverfull()}. */
	void put(ByteString id, StoredBucket bucket) {
		this.buckets.put(id, bucket);
	}

	boolean isOverfull() {
		return this.buckets.size() > MAX_BUCKETS;
	}

	/**
	 * Removes the buckets whose state matches, except for the bucket with the given id.
	 */
	void removeOthers(ByteString id, Predicate<ByteString> states) {
		this.buckets.entrySet()
			.removeIf((other) -> !other.getKey().equals(id) && states.test(other.getValue().state()));
	}

	/** Returns the write of this slot, with a lease that outlasts its buckets. */
	<R extends @Nullable Object> Change<R> toChange(long now, R result) {
		if (this.buckets.isEmpty()) {
			return Change.delete(result);
		}
		long needed = this.buckets.values().stream().mapToLong(StoredBucket::expiresAt).max().orElseThrow();
		// Reuse the lease unless it is far too long: a lease for a bucket without an
		// expiry must not keep the other buckets in the store.
		if (needed <= this.deadline && this.deadline - needed <= Math.max(SURPLUS_MILLIS, needed - now)) {
			return Change.replace(encode(), result);
		}
		// Round the deadline up, so that many slots share a lease. The further away the
		// deadline is, the coarser the rounding.
		long step = 1_000 * Long.highestOneBit((needed - now) / 2_000 + 1);
		this.deadline = (needed / step + 1) * step;
		return Change.put(encode(), Duration.ofMillis(this.deadline - now), result);
	}

	/** A {@link BucketContent}, with the times of its last change and of its expiry. */
	record StoredBucket(long changedAt, long expiresAt, ByteString state) {
	}

}
