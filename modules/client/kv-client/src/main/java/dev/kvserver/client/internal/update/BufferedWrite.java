package dev.kvserver.client.internal.update;

import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

import com.google.protobuf.ByteString;
import org.jspecify.annotations.Nullable;

import dev.kvserver.api.internal.Requests;
import dev.kvserver.client.internal.write.Expiry;
import dev.kvserver.proto.etcdserverpb.PutRequest;
import dev.kvserver.proto.etcdserverpb.RequestOp;

/**
 * A put or a deletion of one key that has not been sent yet.
 *
 * @param key the key
 * @param value the new value, {@code null} for a deletion
 * @param timeToLive the new time to live, {@code null} for none
 * @param keepsLease whether the key exists and keeps its current lease instead of getting
 * a new time to live
 */
public record BufferedWrite(ByteString key, @Nullable ByteString value, @Nullable Duration timeToLive,
		boolean keepsLease) {

	public static BufferedWrite put(ByteString key, ByteString value, @Nullable Duration timeToLive) {
		return new BufferedWrite(key, value, (timeToLive != null) ? Expiry.check(timeToLive) : null, false);
	}

	public static BufferedWrite delete(ByteString key) {
		return new BufferedWrite(key, null, null, false);
	}

	/**
	 * Returns the write for a change that follows an earlier write, if any.
	 * @param key the key
	 * @param change the change
	 * @param exists whether the key has a value before the change
	 * @param earlier the write that has not been sent, or {@code null}
	 * @return one write for both, or {@code null} if none is needed
	 */
	public static @Nullable BufferedWrite of(ByteString key, Change<?> change, boolean exists,
			@Nullable BufferedWrite earlier) {
		return switch (change.kind()) {
			case NONE -> earlier;
			case PUT -> put(key, change.value(), change.timeToLive());
			case REPLACE ->
				(earlier != null) ? new BufferedWrite(key, change.value(), earlier.timeToLive(), earlier.keepsLease())
						: new BufferedWrite(key, change.value(), null, exists);
			case DELETE -> exists ? delete(key) : earlier;
		};
	}

	/** Returns the deadlines of those writes that have a time to live, in their order. */
	public static List<Instant> deadlines(Collection<BufferedWrite> writes, Instant now) {
		return writes.stream().flatMap((write) -> Stream.ofNullable(write.timeToLive())).map(now::plus).toList();
	}

	/**
	 * Converts this write to an operation. Takes the next lease from the supplier if the
	 * write has a time to live.
	 */
	public RequestOp toOp(LongSupplier leases) {
		if (this.value == null) {
			return Requests.deleteOp(this.key);
		}
		PutRequest.Builder put = PutRequest.newBuilder()
			.setKey(this.key)
			.setValue(this.value)
			.setIgnoreLease(this.keepsLease)
			.setLease((this.timeToLive != null) ? leases.getAsLong() : 0);
		return Requests.op(put.build());
	}

}
