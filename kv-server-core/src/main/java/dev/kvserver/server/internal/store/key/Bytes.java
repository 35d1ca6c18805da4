package dev.kvserver.server.internal.store.key;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;

import com.google.protobuf.ByteOutput;
import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import org.jspecify.annotations.Nullable;

import dev.kvserver.api.internal.Text;

/**
 * Converts between {@link ByteString} and arrays, without copying if possible. Both sides
 * treat the bytes as immutable.
 */
public final class Bytes {

	private Bytes() {
	}

	/**
	 * Returns the content of a byte string as an array. The result may be the byte
	 * string's backing array, so it must not be changed.
	 */
	public static byte[] of(ByteString bytes) {
		WholeArray whole = new WholeArray(bytes.size());
		try {
			UnsafeByteOperations.unsafeWriteTo(bytes, whole);
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
		return (whole.array != null) ? whole.array : bytes.toByteArray();
	}

	/**
	 * Wraps an array without copying it. The array must not be changed afterwards.
	 * @param bytes the content
	 * @return the byte string
	 */
	public static ByteString wrap(byte[] bytes) {
		return UnsafeByteOperations.unsafeWrap(bytes);
	}

	/**
	 * Returns a readable form for messages and logs.
	 * @param bytes the content
	 * @return the text
	 */
	public static String toText(byte[] bytes) {
		return Text.quote(wrap(bytes), "");
	}

	/** Captures a byte string's backing array if the string spans the whole array. */
	private static final class WholeArray extends ByteOutput {

		private final int size;

		private byte @Nullable [] array;

		WholeArray(int size) {
			this.size = size;
		}

		@Override
		public void write(byte value) {
			this.array = null;
		}

		@Override
		public void write(byte[] value, int offset, int length) {
			this.array = null;
		}

		@Override
		public void writeLazy(byte[] value, int offset, int length) {
			this.array = (offset == 0 && length == this.size && value.length == this.size) ? value : null;
		}

		@Override
		public void write(ByteBuffer value) {
			this.array = null;
		}

		@Override
		public void writeLazy(ByteBuffer value) {
			this.array = null;
		}

	}

}
