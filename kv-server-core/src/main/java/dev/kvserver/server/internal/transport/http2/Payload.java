package dev.kvserver.server.internal.transport.http2;

import dev.kvserver.server.internal.support.memory.MemoryAccount;
import org.jspecify.annotations.Nullable;

/**
 * A part of a body that waits until the client has room for it. It is encoded when it is
 * sent, in one or more steps. Confined to the connection's event loop.
 */
public abstract class Payload {

	@Nullable Payload next;

	/** The memory that was counted for this payload. */
	int heldBytes;

	protected Payload() {
	}

	/** The number of bytes that were not written yet. */
	protected abstract int remaining();

	/** The number of remaining bytes that may share the next frame. */
	protected int maxFrameBytes() {
		return remaining();
	}

	/**
	 * Returns the heap usage of a byte array.
	 * @param bytes the length of the array
	 * @return the number of bytes on the heap
	 */
	protected static int heapBytes(int bytes) {
		return (int) Math.min(Integer.MAX_VALUE, MemoryAccount.arrayBytes(bytes));
	}

	/**
	 * Returns how much memory the payload uses. Called once, before the first byte is
	 * written. The whole amount is counted until the last byte has been written, since a
	 * client can stop reading at any point.
	 * @return the number of bytes
	 */
	protected int heapBytes() {
		return remaining();
	}

	/**
	 * Writes the next bytes.
	 * @param target the buffer
	 * @param offset the index for the first byte
	 * @param length the number of bytes, from 1 to {@link #maxFrameBytes()}
	 */
	protected abstract void write(byte[] target, int offset, int length);

}
