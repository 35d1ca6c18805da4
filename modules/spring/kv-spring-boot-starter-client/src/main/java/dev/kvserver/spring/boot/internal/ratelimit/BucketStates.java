package dev.kvserver.spring.boot.internal.ratelimit;

import java.io.DataInputStream;
import java.io.IOException;
import java.util.stream.LongStream;
import java.util.stream.Stream;

import com.google.protobuf.ByteString;
import io.github.bucket4j.Bandwidth;
import io.github.bucket4j.distributed.remote.RemoteBucketState;
import io.github.bucket4j.distributed.serialization.DeserializationAdapter;
import io.github.bucket4j.distributed.versioning.BackwardCompatibilityException;
import org.jspecify.annotations.Nullable;

/**
 * Reads the state of a bucket. Bucket4j trusts these bytes: it allocates arrays with the
 * lengths that it reads, and divides by the numbers that it reads. This reader therefore
 * checks each length, and the resulting state is validated before it is used.
 */
final class BucketStates implements DeserializationAdapter<DataInputStream> {

	/**
	 * Enough for 200 limits. The size is capped, since Bucket4j compares each limit of a
	 * bucket with all others.
	 */
	static final int MAX_BYTES = 16_384;

	private static final BucketStates READER = new BucketStates();

	private BucketStates() {
	}

	/**
	 * Returns {@code null} if the bytes are not a state.
	 * @throws BackwardCompatibilityException if the state has the format of another
	 * Bucket4j release. Treating that state as absent would give the bucket its tokens
	 * back
	 */
	static @Nullable BucketContent decode(ByteString bytes) {
		if (bytes.size() > MAX_BYTES) {
			return null;
		}
		try {
			DataInputStream input = new DataInputStream(bytes.newInput());
			RemoteBucketState state = RemoteBucketState.SERIALIZATION_HANDLE.deserialize(READER, input);
			return isUsable(state) ? new BucketContent(state, input.read() > 0) : null;
		}
		catch (IOException | IllegalArgumentException | IndexOutOfBoundsException ex) {
			return null;
		}
	}

	private static boolean isUsable(RemoteBucketState state) {
		Bandwidth[] limits = state.getConfiguration().getBandwidths();
		// Reads the state's last number, which throws if any number is missing.
		long unused = state.getState().getRoundingError(limits.length - 1);
		return Stream.of(limits)
			.allMatch((limit) -> limit.getCapacity() > 0 && limit.getRefillTokens() > 0
					&& limit.getRefillPeriodNanos() >= limit.getRefillTokens());
	}

	/**
	 * Checks the range, since every int in the state is a version, a type or a list size.
	 */
	@Override
	public int readInt(DataInputStream source) throws IOException {
		int number = source.readInt();
		if (number < 0 || number > MAX_BYTES) {
			throw new IOException("number: " + number + " (expected: 0 to " + MAX_BYTES + ")");
		}
		return number;
	}

	@Override
	public long[] readLongArray(DataInputStream source) throws IOException {
		long[] numbers = new long[readInt(source)];
		for (int i = 0; i < numbers.length; i++) {
			numbers[i] = source.readLong();
		}
		return numbers;
	}

	@Override
	public double[] readDoubleArray(DataInputStream source) throws IOException {
		return LongStream.of(readLongArray(source)).mapToDouble(Double::longBitsToDouble).toArray();
	}

	@Override
	public boolean readBoolean(DataInputStream source) throws IOException {
		return source.readBoolean();
	}

	@Override
	public byte readByte(DataInputStream source) throws IOException {
		return source.readByte();
	}

	@Override
	public long readLong(DataInputStream source) throws IOException {
		return source.readLong();
	}

	@Override
	public String readString(DataInputStream source) throws IOException {
		return source.readUTF();
	}

}
