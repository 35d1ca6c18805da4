package dev.kvserver.server.internal.replication.log;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;

import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.MessageLite;

/**
 * Encodes frames into a reused array, since protobuf and the checksum are fastest with
 * arrays. The array has a spare page for the zeros that can follow a frame.
 */
final class FrameWriter {

	private static final int PAGE = 4 << 10;

	private static final int CAPACITY_FIRST = 8 << 10;

	/**
	 * A large batch can grow the buffer beyond this size. The oversized buffer is
	 * replaced when the next small batch is written.
	 */
	private static final int MAX_CAPACITY_KEPT = 16 << 20;

	private byte[] array = new byte[CAPACITY_FIRST + PAGE];

	private ByteBuffer heap = ByteBuffer.wrap(this.array);

	private int unsynced;

	/** Sets the {@link Frame#unsynced()} value for subsequent frames. */
	void unsynced(int unsynced) {
		this.unsynced = unsynced;
	}

	static long bodyLength(List<? extends LogRecord> entries) {
		long length = 0;
		for (int i = 0; i < entries.size(); i++) {
			int size = entries.get(i).content().getSerializedSize();
			length += CodedOutputStream.computeUInt32SizeNoTag(size) + size;
		}
		return length;
	}

	/**
	 * Encodes a frame of entries.
	 * @param segment the number of the segment it goes to
	 * @param position its position there
	 * @param previousChain the chain of the frame before
	 * @param entries the entries, all of one term
	 * @param bodyLength the result of {@link #bodyLength} for them
	 */
	Frame entries(long segment, long position, int previousChain, List<? extends LogRecord> entries, int bodyLength) {
		reserve(Frame.lengthWith(bodyLength));
		putBody(entries, bodyLength);
		LogRecord first = entries.get(0);
		int blank = putEnd(bodyLength);
		return complete(segment, previousChain, new Frame(position, 0, FrameKind.ENTRIES, bodyLength, entries.size(),
				first.index(), first.term(), blank, this.unsynced));
	}

	/** Encodes a frame without entries. */
	Frame mark(long segment, long position, int previousChain, FrameKind kind, long nextIndex, long term) {
		reserve(Frame.lengthWith(0));
		putEnd(0);
		return complete(segment, previousChain, new Frame(position, 0, kind, 0, 0, nextIndex, term, 0, this.unsynced));
	}

	private void putBody(List<? extends LogRecord> entries, int bodyLength) {
		CodedOutputStream out = CodedOutputStream.newInstance(this.array, Frame.HEAD, bodyLength);
		try {
			for (int i = 0; i < entries.size(); i++) {
				MessageLite content = entries.get(i).content();
				out.writeUInt32NoTag(content.getSerializedSize());
				content.writeTo(out);
			}
			out.checkNoSpaceLeft();
		}
		catch (IOException ex) {
			throw new UncheckedIOException("the size of an entry has changed", ex);
		}
	}

	private int putEnd(int bodyLength) {
		int bodyEnd = Frame.HEAD + bodyLength;
		int length = (int) Frame.lengthWith(bodyLength);
		this.heap.putInt(bodyEnd, Frame.END);
		Arrays.fill(this.array, bodyEnd + Integer.BYTES, length, (byte) 0);
		return blankSectors(this.heap, 0, length);
	}

	private Frame complete(long segment, int previousChain, Frame unchained) {
		unchained.putHead(this.heap);
		Frame frame = unchained.withChain(Frame.chain(previousChain, this.array, 0, unchained.bodyLength()));
		this.heap.putInt(Frame.CHAIN_AT, frame.chain());
		this.heap.putInt(Frame.CHECK_AT, Frame.check(this.heap, 0, segment, frame.position()));
		return frame;
	}

	/**
	 * Counts the sectors of a frame that contain only zeros, excluding its first sector.
	 */
	static int blankSectors(ByteBuffer buffer, int at, int length) {
		int blank = 0;
		for (int sector = at + Frame.SECTOR; sector < at + length; sector += Frame.SECTOR) {
			if (buffer.getLong(sector) == 0 && isBlank(buffer, sector, Frame.SECTOR)) {
				blank++;
			}
		}
		return blank;
	}

	/** Whether a range contains only zeros. The length must be a multiple of 8. */
	static boolean isBlank(ByteBuffer buffer, int at, int length) {
		for (int i = at; i < at + length; i += Long.BYTES) {
			if (buffer.getLong(i) != 0) {
				return false;
			}
		}
		return true;
	}

	/**
	 * The bytes of the frame that was encoded last. If the frame is the first to write to
	 * a page of the file, it is padded with zeros to the end of that page. Otherwise the
	 * operating system would first read the page from the disk, unless it is cached.
	 * @param frame the frame
	 * @param fileBytes the size of its file
	 */
	ByteBuffer bytes(Frame frame, long fileBytes) {
		long lastPage = (frame.end() - 1) / PAGE * PAGE;
		long end = (lastPage >= frame.position()) ? Math.min(lastPage + PAGE, fileBytes) : frame.end();
		int length = (int) (end - frame.position());
		Arrays.fill(this.array, (int) frame.length(), length, (byte) 0);
		return ByteBuffer.wrap(this.array, 0, length);
	}

	private void reserve(long length) {
		boolean tooSmall = length + PAGE > this.array.length;
		boolean tooLarge = this.array.length > MAX_CAPACITY_KEPT + PAGE && length <= MAX_CAPACITY_KEPT;
		if (tooSmall || tooLarge) {
			int capacity = (int) Math.max(length, Math.min(2 * length, MAX_CAPACITY_KEPT));
			this.array = new byte[capacity + PAGE];
			this.heap = ByteBuffer.wrap(this.array);
		}
	}

}
