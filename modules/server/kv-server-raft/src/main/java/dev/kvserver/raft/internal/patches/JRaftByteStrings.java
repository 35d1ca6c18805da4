package dev.kvserver.raft.internal.patches;

import java.nio.ByteBuffer;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;

/**
 * Replaces SOFAJRaft's {@code ZeroByteStringHelper}. That class is in the package of
 * protobuf, to call methods that are not public. Memory that is wrapped must not be
 * changed afterwards.
 */
public final class JRaftByteStrings {

	private JRaftByteStrings() {
	}

	/** Wraps an array without a copy. */
	public static ByteString wrap(byte[] bytes) {
		return UnsafeByteOperations.unsafeWrap(bytes);
	}

	/** Wraps a part of an array without a copy. */
	public static ByteString wrap(byte[] bytes, int offset, int length) {
		return UnsafeByteOperations.unsafeWrap(bytes, offset, length);
	}

	/** Wraps the remaining bytes of a buffer without a copy. */
	public static ByteString wrap(ByteBuffer bytes) {
		return UnsafeByteOperations.unsafeWrap(bytes);
	}

	/** Copies the bytes. */
	public static byte[] getByteArray(ByteString bytes) {
		return bytes.toByteArray();
	}

}
