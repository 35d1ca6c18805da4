package dev.kvserver.server.internal.replication.log;

import java.nio.file.Path;
import java.util.BitSet;

import dev.kvserver.server.failure.StorageException;
import dev.kvserver.server.internal.store.storage.CorruptionErrors;
import org.jspecify.annotations.Nullable;

/**
 * Reads the frames of one segment in order, checks that each continues the previous one,
 * and determines why the sequence of frames ends:
 *
 * <pre>
 *   only zeros follow                                         the end of the log
 *   the frame has a wrong checksum, nothing follows it, and
 *     it has an unexpected blank sector or no end mark        torn
 *   the header is unreadable, but only because the rest of
 *     its sector and everything after it are blank            torn
 *   the header is blank, and the data after it has no frame   torn
 *   anything else                                             damaged
 * </pre>
 *
 * If a log acknowledges entries before it syncs them, more data may follow a torn frame,
 * as long as that data was written before the torn frame was synced: see {@link Frame}.
 * <p>
 * A segment can be torn only if a crash may have interrupted a write to it. This applies
 * to the last segment, or to its predecessor if the last segment has no frame yet. In all
 * others, anything but zeros after the seal is damage.
 */
final class SegmentWalk {

	private final SegmentReader reader;

	/** The sectors at which a frame starts. */
	private final BitSet starts = new BitSet();

	/**
	 * The chained checksum after the last frame that was read. The next two fields hold
	 * the next index and the term at that point.
	 */
	private int chain;

	private long nextIndex;

	private long term;

	private long end = Frame.SECTOR;

	/** The first index from which the log has no gaps. */
	private long firstIndex;

	private @Nullable Frame lastFrame;

	private boolean torn;

	private SegmentWalk(SegmentReader reader, int chain, long nextIndex, long term) {
		this.reader = reader;
		this.chain = chain;
		this.nextIndex = nextIndex;
		this.term = term;
		this.firstIndex = nextIndex;
	}

	/** Starts with the oldest segment. */
	static SegmentWalk first(SegmentReader reader) {
		Segment segment = reader.segment();
		return new SegmentWalk(reader, segment.previousChain(), segment.firstIndex(), segment.term());
	}

	/** Continues with the next segment. */
	SegmentWalk next(SegmentReader successor) {
		SegmentWalk next = new SegmentWalk(successor, this.chain, this.nextIndex, successor.segment().term());
		next.firstIndex = this.firstIndex;
		return next;
	}

	/**
	 * Reads the segment. {@code mayBeTorn} says whether a write to it may have been
	 * interrupted.
	 */
	void run(boolean mayBeTorn) {
		requireSize(mayBeTorn);
		while (this.end < this.reader.segment().sizeBytes()) {
			Frame frame = this.reader.head(this.end);
			if (frame == null || !this.reader.isChained(frame, this.chain)) {
				checkEnd(frame, mayBeTorn);
				return;
			}
			if (!this.reader.isEnded(frame) && (!mayBeTorn || wasSynced(frame))) {
				throw damaged(this.end, "the end of the frame there is not valid");
			}
			take(frame);
		}
	}

	/** Only the segment that was written last may be too short. */
	private void requireSize(boolean mayBeTorn) {
		long size = this.reader.file().size();
		long expected = this.reader.segment().sizeBytes();
		if (size > expected || (size < expected && !mayBeTorn)) {
			throw damaged(Math.min(size, expected), "it has %d bytes (expected: %d)".formatted(size, expected));
		}
	}

	private void take(Frame frame) {
		if (isSealed()) {
			throw damaged(this.end, "a frame follows the seal");
		}
		if (isBehindGap(frame)) {
			this.nextIndex = frame.firstIndex();
			this.firstIndex = this.nextIndex;
		}
		if (frame.firstIndex() != this.nextIndex || frame.term() < this.term) {
			throw damaged(this.end, "the frame there has index %d and term %d (expected: %d and at least %d)"
				.formatted(frame.firstIndex(), frame.term(), this.nextIndex, this.term));
		}
		if (frame.kind() != FrameKind.SEAL && frame.end() == this.reader.segment().sizeBytes()) {
			throw damaged(this.end, "the frame there leaves no space for the seal");
		}
		this.starts.set((int) (frame.position() / Frame.SECTOR));
		if (frame.syncedTo() < 0 || !this.starts.get((int) (frame.syncedTo() / Frame.SECTOR))) {
			throw damaged(this.end, "the frame there follows a sync up to offset %d, where no frame starts"
				.formatted(frame.syncedTo()));
		}
		this.chain = frame.chain();
		this.nextIndex += frame.count();
		this.term = frame.term();
		this.lastFrame = frame;
		this.end = frame.end();
	}

	/**
	 * Whether a frame follows a gap in the log. A gap arises when the log loses unsynced
	 * entries that the store already has.
	 */
	private boolean isBehindGap(Frame frame) {
		return frame.count() == 0 && frame.firstIndex() > this.nextIndex && isSyncedLater();
	}

	/** Whether the log acknowledged entries before it synced them. */
	boolean isSyncedLater() {
		return this.lastFrame != null && this.lastFrame.isSyncedLater();
	}

	private void checkEnd(@Nullable Frame head, boolean mayBeTorn) {
		long written = this.reader.firstWritten(this.end);
		if (written < 0) {
			return;
		}
		if (!mayBeTorn || isSealed()) {
			throw damaged(this.end, "what is written there is not the next frame");
		}
		if (head != null) {
			requireTorn(head);
		}
		else {
			requireTorn(written);
		}
		this.torn = true;
	}

	private void requireTorn(Frame head) {
		if (head.end() > this.reader.segment().sizeBytes()) {
			throw damaged(this.end, "the frame there is longer than the segment");
		}
		if (wasSynced(head)) {
			throw damaged(this.end, "the checksum of the frame there is wrong, and more follows it");
		}
		if (!this.reader.isTorn(head)) {
			throw damaged(this.end, "the checksum of the frame there is wrong, though all of it was written");
		}
	}

	/**
	 * Whether the data after a frame proves that the frame was synced and is therefore
	 * complete.
	 */
	private boolean wasSynced(Frame frame) {
		return frame.isSyncedLater() ? this.reader.firstFrameAfterSync(frame.end(), frame.position()) >= 0
				: this.reader.firstWritten(frame.end()) >= 0;
	}

	private void requireTorn(long written) {
		long frame = this.reader.firstFrameAfterSync(this.end + Frame.SECTOR, this.end);
		if (frame >= 0) {
			throw damaged(this.end, "there is no frame, though one follows at offset " + frame);
		}
		boolean headIsBlank = written > this.end;
		boolean mayBeFollowed = isSyncedLater() || this.reader.firstWritten(this.end + Frame.SECTOR) < 0;
		if (!headIsBlank && !(this.reader.isTornHead(this.end) && mayBeFollowed)) {
			throw damaged(this.end, "the head of the frame there is not valid");
		}
	}

	/** Throws if a segment is not the successor of this one. */
	void requireSuccessor(SegmentReader successor) {
		long number = this.reader.segment().number() + 1;
		Segment segment = successor.segment();
		if (segment.number() != number) {
			throw missing(number);
		}
		// The end of an unsealed segment may have been lost after the successor was
		// created.
		boolean mayBeShorter = !isSealed() && isSyncedLater() && segment.firstIndex() > this.nextIndex;
		if (segment.firstIndex() != this.nextIndex && !mayBeShorter) {
			throw CorruptionErrors.atOffset(successor.path(), 0, "it begins at index %d, but %s ends before index %d"
				.formatted(segment.firstIndex(), this.reader.path(), this.nextIndex));
		}
		if (isSealed() && (segment.previousChain() != this.chain || segment.term() != this.term)) {
			throw CorruptionErrors.atOffset(successor.path(), 0, "it does not continue " + this.reader.path());
		}
		if (!isSealed() && successor.firstWritten(Frame.SECTOR) >= 0) {
			throw damaged(this.end, "the segment ends without a seal, though another one follows");
		}
	}

	/** Throws if this segment is sealed, since a sealed segment must have a successor. */
	void requireNoSeal() {
		if (isSealed()) {
			throw missing(this.reader.segment().number() + 1);
		}
	}

	private StorageException missing(long number) {
		Path path = this.reader.path();
		Path missing = Segment.path(path.resolveSibling(".").normalize(), number, this.nextIndex);
		return CorruptionErrors
			.ofServer("%s is missing: it must follow %s, which ends at offset %d".formatted(missing, path, this.end));
	}

	private StorageException damaged(long offset, String what) {
		return CorruptionErrors.atOffset(this.reader.path(), offset, what);
	}

	SegmentReader reader() {
		return this.reader;
	}

	/** The position after the last frame. */
	long end() {
		return this.end;
	}

	int chain() {
		return this.chain;
	}

	/**
	 * The first index from which the log has no gaps, considering this segment and all
	 * earlier ones.
	 */
	long firstIndex() {
		return this.firstIndex;
	}

	long lastIndex() {
		return this.nextIndex - 1;
	}

	long term() {
		return this.term;
	}

	/** The last frame of this segment; null if there is none. */
	@Nullable Frame lastFrame() {
		return this.lastFrame;
	}

	/** Whether the data after {@link #end()} must be removed. */
	boolean isTorn() {
		return this.torn;
	}

	boolean isSealed() {
		return this.lastFrame != null && this.lastFrame.kind() == FrameKind.SEAL;
	}

	/** The size of all frames in this segment. */
	long framesBytes() {
		return this.end - Frame.SECTOR;
	}

}
