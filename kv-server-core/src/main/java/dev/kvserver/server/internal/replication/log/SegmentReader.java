package dev.kvserver.server.internal.replication.log;

import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;

import com.google.protobuf.CodedInputStream;
import dev.kvserver.server.internal.support.proto.NestingLimit;
import dev.kvserver.server.internal.store.storage.Disk;
import dev.kvserver.server.internal.store.storage.DiskFile;
import org.jspecify.annotations.Nullable;

/**
 * Reads a segment through a buffer (the window) that holds at least one frame. If the
 * file is truncated, the missing part is read as zeros, as if it had never been written.
 */
final class SegmentReader implements AutoCloseable {

	private static final int WINDOW_BYTES = 256 << 10;

	private final Path path;

	private final Segment segment;

	private final DiskFile file;

	private ByteBuffer window;

	private long windowStart;

	private int windowLength;

	private SegmentReader(Path path, Segment segment, DiskFile file) {
		this.path = path;
		this.segment = segment;
		this.file = file;
		this.window = ByteBuffer.allocate((int) Math.min(segment.sizeBytes(), WINDOW_BYTES));
	}

	static SegmentReader open(Disk disk, Path path) {
		DiskFile file = disk.open(path);
		try {
			ByteBuffer sector = ByteBuffer.allocate(Frame.SECTOR);
			file.read(sector, 0);
			return new SegmentReader(path, Segment.of(sector.flip(), path, file.size()), file);
		}
		catch (Throwable ex) {
			file.close();
			throw ex;
		}
	}

	Segment segment() {
		return this.segment;
	}

	Path path() {
		return this.path;
	}

	DiskFile file() {
		return this.file;
	}

	/** The header of the frame at a position; null if there is none. */
	@Nullable Frame head(long position) {
		return Frame.head(this.window, load(position, Frame.SECTOR), this.segment.number(), position);
	}

	/** Whether a frame lies within the segment and continues the chain. */
	boolean isChained(Frame frame, int previousChain) {
		if (frame.end() > this.segment.sizeBytes()) {
			return false;
		}
		int at = load(frame.position(), (int) frame.length());
		return Frame.chain(previousChain, this.window.array(), at, frame.bodyLength()) == frame.chain();
	}

	/** Whether only the end mark and zeros follow the body. */
	boolean isEnded(Frame frame) {
		int at = load(frame.position(), (int) frame.length());
		int bodyEnd = at + Frame.HEAD + frame.bodyLength();
		return this.window.getInt(bodyEnd) == Frame.END
				&& isBlankFrom(bodyEnd + Integer.BYTES, at + (int) frame.length());
	}

	/** Whether parts of a frame were never written: see {@link Frame}. */
	boolean isTorn(Frame frame) {
		int at = load(frame.position(), (int) frame.length());
		return this.window.getInt(at + Frame.HEAD + frame.bodyLength()) == 0
				|| FrameWriter.blankSectors(this.window, at, (int) frame.length()) > frame.blankSectors();
	}

	/** Whether a sector contains only the beginning of a header. */
	boolean isTornHead(long position) {
		int at = load(position, Frame.SECTOR);
		for (int i = 0; i < Integer.BYTES; i++) {
			byte expected = (byte) (Frame.MAGIC >>> (24 - 8 * i));
			if (this.window.get(at + i) != expected) {
				return FrameWriter.isBlank(this.window, at + Frame.SECTOR / 2, Frame.SECTOR / 2)
						&& isBlankFrom(at + i, at + Frame.SECTOR / 2);
			}
		}
		return FrameWriter.isBlank(this.window, at + Frame.HEAD, Frame.SECTOR - Frame.HEAD);
	}

	private boolean isBlankFrom(int from, int to) {
		for (int i = from; i < to; i++) {
			if (this.window.get(i) != 0) {
				return false;
			}
		}
		return true;
	}

	boolean isBlankSector(long position) {
		return FrameWriter.isBlank(this.window, load(position, Frame.SECTOR), Frame.SECTOR);
	}

	/**
	 * Returns the position of the first non-blank sector at or after {@code from}, or -1
	 * if there is none.
	 */
	long firstWritten(long from) {
		for (long position = from; position < this.segment.sizeBytes(); position += Frame.SECTOR) {
			if (!isBlankSector(position)) {
				return position;
			}
		}
		return -1;
	}

	/**
	 * Finds the first frame that was written after the sector at {@code synced} had been
	 * synced. The search starts at {@code from}. Returns the frame's position, or -1 if
	 * there is no such frame.
	 */
	long firstFrameAfterSync(long from, long synced) {
		for (long position = from; position < this.segment.sizeBytes(); position += Frame.SECTOR) {
			Frame frame = head(position);
			if (frame != null && frame.syncedTo() > synced) {
				return position;
			}
		}
		return -1;
	}

	/**
	 * Returns the body of a frame. The result is valid only until the next call to this
	 * reader.
	 */
	CodedInputStream body(Frame frame) {
		int at = load(frame.position(), (int) frame.length());
		CodedInputStream in = CodedInputStream.newInstance(this.window.array(), at + Frame.HEAD, frame.bodyLength());
		in.setRecursionLimit(NestingLimit.MAX_LEVELS + NestingLimit.LEVELS_OF_LOG);
		return in;
	}

	/** Discards the window, since the file may have changed. */
	void forget() {
		this.windowLength = 0;
	}

	/** The bytes of a whole frame, with its end mark restored. */
	ByteBuffer bytes(Frame frame) {
		int at = load(frame.position(), (int) frame.length());
		int bodyEnd = at + Frame.HEAD + frame.bodyLength();
		int end = at + (int) frame.length();
		this.window.putInt(bodyEnd, Frame.END);
		Arrays.fill(this.window.array(), bodyEnd + Integer.BYTES, end, (byte) 0);
		return this.window.duplicate().limit(end).position(at);
	}

	/** Loads bytes into the window, and returns their position in it. */
	private int load(long position, int length) {
		if (position < this.windowStart || position + length > this.windowStart + this.windowLength) {
			if (length > this.window.capacity()) {
				this.window = ByteBuffer.allocate(length);
			}
			this.windowStart = position;
			this.windowLength = (int) Math.min(this.window.capacity(), this.segment.sizeBytes() - position);
			this.window.clear().limit(this.windowLength);
			this.file.read(this.window, position);
			Arrays.fill(this.window.array(), this.window.position(), this.windowLength, (byte) 0);
			this.window.clear();
		}
		return (int) (position - this.windowStart);
	}

	@Override
	public void close() {
		this.file.close();
	}

}
