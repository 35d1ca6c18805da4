package dev.kvserver.server.internal.replication.log;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.ExtensionRegistryLite;
import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import org.jspecify.annotations.Nullable;

import dev.kvserver.server.internal.store.storage.CorruptionErrors;

import static java.util.Objects.requireNonNull;

/**
 * Reads single records of a {@link SegmentLog} while others are appended. Sequential
 * reads are fast, even if several readers are at different positions. A non-sequential
 * read scans the segment from its start. Thread-safe.
 *
 * @param <M> the type of the messages
 */
public final class RecordReader<M extends MessageLite> implements AutoCloseable {

	private static final int MAX_CURSORS = 8;

	private final SegmentLog log;

	private final Parser<M> parser;

	/** The most recently used cursor is first; guarded by this. */
	private final Deque<Cursor> cursors = new ArrayDeque<>();

	RecordReader(SegmentLog log, Parser<M> parser) {
		this.log = log;
		this.parser = parser;
	}

	/**
	 * Reads a record. Blocks on the disk.
	 * @param index its index, which must exist
	 * @return its message
	 * @throws dev.kvserver.server.failure.StorageException if the disk fails or the
	 * record is damaged; the message names file and offset
	 */
	public synchronized M read(long index) {
		Path path = this.log.segmentOf(index);
		Cursor cursor = take(path, index);
		if (cursor == null) {
			cursor = new Cursor(SegmentReader.open(this.log.disk(), path));
		}
		M message;
		try {
			message = cursor.read(index);
		}
		catch (Throwable ex) {
			cursor.close();
			throw ex;
		}
		keep(cursor);
		return message;
	}

	private void keep(Cursor cursor) {
		this.cursors.addFirst(cursor);
		if (this.cursors.size() > MAX_CURSORS) {
			this.cursors.removeLast().close();
		}
	}

	/**
	 * Removes and returns the nearest cursor at or before the given index in the given
	 * segment. Returns null if there is no such cursor.
	 */
	private @Nullable Cursor take(Path path, long index) {
		Cursor nearest = null;
		for (Cursor cursor : this.cursors) {
			boolean usable = cursor.reader.path().equals(path) && cursor.firstIndex() <= index;
			if (usable && (nearest == null || cursor.firstIndex() > nearest.firstIndex())) {
				nearest = cursor;
			}
		}
		if (nearest != null) {
			this.cursors.remove(nearest);
		}
		return nearest;
	}

	/**
	 * Closes the files that contain records before the given index, so that those files
	 * can be deleted.
	 * @param index the first index to keep
	 */
	public synchronized void truncateBefore(long index) {
		Iterator<Cursor> all = this.cursors.iterator();
		while (all.hasNext()) {
			Cursor cursor = all.next();
			if (cursor.firstIndex() < index) {
				cursor.close();
				all.remove();
			}
		}
	}

	@Override
	public synchronized void close() {
		this.cursors.forEach(Cursor::close);
		this.cursors.clear();
	}

	/** A position in a segment from which reading continues. */
	private final class Cursor {

		private final SegmentReader reader;

		private int chain;

		/**
		 * The frame that contains the current records; null until a frame has been read.
		 */
		private @Nullable Frame frame;

		private @Nullable CodedInputStream body;

		private long nextIndex;

		Cursor(SegmentReader reader) {
			this.reader = reader;
			this.chain = reader.segment().previousChain();
		}

		/** The first record that can be read from here. */
		long firstIndex() {
			return (this.frame != null) ? this.frame.firstIndex() : this.reader.segment().firstIndex();
		}

		M read(long index) {
			while (this.frame == null || this.frame.lastIndex() < index) {
				next(index);
			}
			Frame current = requireNonNull(this.frame);
			if (this.body == null || this.nextIndex > index) {
				this.body = this.reader.body(current);
				this.nextIndex = current.firstIndex();
			}
			CodedInputStream in = this.body;
			try {
				for (; this.nextIndex < index; this.nextIndex++) {
					in.skipRawBytes(in.readUInt32());
				}
				this.nextIndex++;
				return in.readMessage(RecordReader.this.parser, ExtensionRegistryLite.getEmptyRegistry());
			}
			catch (IOException ex) {
				throw RecordReplay.unreadable(this.reader, current, ex);
			}
		}

		private void next(long index) {
			long position = (this.frame != null) ? this.frame.end() : Frame.SECTOR;
			Frame next = this.reader.head(position);
			if (next == null || !this.reader.isChained(next, this.chain)) {
				// The frame may have been written after the reader filled its buffer.
				this.reader.forget();
				next = this.reader.head(position);
			}
			if (next == null || !this.reader.isChained(next, this.chain)) {
				throw CorruptionErrors.atOffset(this.reader.path(), position, "entry %d is missing".formatted(index));
			}
			this.chain = next.chain();
			this.frame = next;
			this.body = null;
		}

		void close() {
			this.reader.close();
		}

	}

}
