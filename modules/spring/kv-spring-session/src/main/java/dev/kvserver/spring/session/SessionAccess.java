package dev.kvserver.spring.session;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.Set;

import com.google.common.hash.Hashing;
import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import dev.kvserver.client.internal.key.KeyFormats;
import org.jspecify.annotations.Nullable;

/**
 * The value of a session's small access key. It holds the fields that even a read-only
 * request updates, and everything that is needed to expire or evict the session.
 * <p>
 * A request stores a time that lies ahead of its own by an {@linkplain #allowance
 * allowance}, so the requests up to that time have nothing to store. Adding the allowance
 * when the time is read would not do, since release 0.2.0 would end the session early.
 *
 * @param accessed the time from which the timeout counts. The last access was at most one
 * allowance earlier
 * @param timeout how long it lives without an access; negative for no limit
 * @param priority its eviction priority
 * @param indexes the hashes of the index values under which it is found
 * @param dataBytes the size of the data key's value, which holds the attributes
 * @param dataDigest the digest of that value, so that nobody can combine earlier
 * attributes with a recent access
 */
record SessionAccess(Instant accessed, Duration timeout, EvictionPriority priority, Set<String> indexes, int dataBytes,
		long dataDigest) {

	/**
	 * A longer timeout counts as unlimited. etcd has no leases of more than 285 years.
	 */
	private static final Duration MAX_TIMEOUT = Duration.ofDays(100 * 365);

	private static final int ALLOWANCES_PER_TIMEOUT = 60;

	private static final long MAX_ALLOWANCE_SECONDS = 60;

	/** The format level that introduced this encoding. */
	private static final int LEVEL = 1;

	static long digest(ByteString data) {
		return Hashing.sha256().hashBytes(data.asReadOnlyByteBuffer()).asLong();
	}

	/**
	 * Returns when a session expires, or {@link Instant#MAX}. The timeout counts from the
	 * end of the second, since further accesses in that second are not stored.
	 */
	static Instant end(Instant accessed, Duration timeout) {
		if (timeout.isNegative() || timeout.compareTo(MAX_TIMEOUT) > 0) {
			return Instant.MAX;
		}
		return timeout.isZero() ? Instant.EPOCH : Instant.ofEpochSecond(accessed.getEpochSecond() + 1).plus(timeout);
	}

	/**
	 * Returns how far ahead an access is stored. Together with the second that
	 * {@link #end} adds, that is a sixtieth of the timeout, and at most a minute.
	 */
	static Duration allowance(Duration timeout) {
		long seconds = timeout.isNegative() ? MAX_ALLOWANCE_SECONDS : timeout.toSeconds() / ALLOWANCES_PER_TIMEOUT;
		return Duration.ofSeconds(Math.clamp(seconds, 1, MAX_ALLOWANCE_SECONDS) - 1);
	}

	boolean hasEnded(Instant now) {
		return !now.isBefore(end(this.accessed, this.timeout));
	}

	ByteString encode() {
		ByteString.Output bytes = ByteString.newOutput();
		CodedOutputStream out = CodedOutputStream.newInstance(bytes, 64);
		try {
			out.writeUInt32NoTag(LEVEL);
			out.writeInt64NoTag(this.accessed.toEpochMilli());
			out.writeSInt64NoTag(this.timeout.toSeconds());
			out.writeUInt32NoTag(this.timeout.toNanosPart());
			out.writeUInt32NoTag(this.priority.code());
			out.writeUInt32NoTag(this.indexes.size());
			for (String index : this.indexes) {
				out.writeStringNoTag(index);
			}
			out.writeUInt32NoTag(this.dataBytes);
			out.writeFixed64NoTag(this.dataDigest);
			out.flush();
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
		return bytes.toByteString();
	}

	/**
	 * Returns {@code null} if the value is malformed. Throws an exception if it has an
	 * unsupported format.
	 */
	static @Nullable SessionAccess decode(ByteString key, ByteString value) {
		CodedInputStream in = value.newCodedInput();
		try {
			KeyFormats.require(LEVEL, in.readUInt32(), "The session", key);
			Instant accessed = Instant.ofEpochMilli(in.readInt64());
			Duration timeout = Duration.ofSeconds(in.readSInt64(), in.readUInt32());
			EvictionPriority priority = EvictionPriority.of(in.readUInt32());
			Set<String> indexes = new HashSet<>();
			for (int left = in.readUInt32(); left > 0; left--) {
				indexes.add(in.readString());
			}
			return new SessionAccess(accessed, timeout, priority, indexes, in.readUInt32(), in.readFixed64());
		}
		catch (IOException | ArithmeticException ex) {
			return null;
		}
	}

}
