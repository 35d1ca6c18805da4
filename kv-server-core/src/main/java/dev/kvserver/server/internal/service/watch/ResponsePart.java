package dev.kvserver.server.internal.service.watch;

import java.io.ByteArrayInputStream;

/**
 * A part of one encoded response that is too large to be in memory at once. The transport
 * sends the parts as a single message. Each part has at least one event and ends at an
 * event boundary, so it can be parsed by itself. Only the first part has the header and
 * the watch ID.
 */
public final class ResponsePart extends ByteArrayInputStream {

	private final int offset;

	private final int responseBytes;

	/**
	 * Creates a part.
	 * @param bytes its content; must not be changed
	 * @param offset the size of the parts before it
	 * @param responseBytes the size of all parts
	 */
	public ResponsePart(byte[] bytes, int offset, int responseBytes) {
		super(bytes);
		this.offset = offset;
		this.responseBytes = responseBytes;
	}

	/** The content, which must not be changed. */
	public byte[] bytes() {
		return this.buf;
	}

	/** The size of the parts before this one. */
	public int offset() {
		return this.offset;
	}

	/** The size of all parts. */
	public int responseBytes() {
		return this.responseBytes;
	}

	/** Whether the response begins with this part. */
	public boolean isFirst() {
		return this.offset == 0;
	}

	/** Whether the response ends with this part. */
	public boolean isLast() {
		return this.offset + this.buf.length == this.responseBytes;
	}

}
