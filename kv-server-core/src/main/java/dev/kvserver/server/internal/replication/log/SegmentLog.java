package dev.kvserver.server.internal.replication.log;

import java.nio.file.Path;
import java.util.List;

import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import dev.kvserver.proto.etcdserverpb.InternalRaftRequest;
import dev.kvserver.server.failure.StorageException;
import dev.kvserver.server.internal.replication.log.LogRecovery.RecoveredLog;
import dev.kvserver.server.internal.replication.log.LogRecovery.SealedSegment;
import dev.kvserver.server.internal.store.storage.CorruptionErrors;
import dev.kvserver.server.internal.store.storage.Disk;
import dev.kvserver.server.internal.store.storage.DiskFile;
import dev.kvserver.server.internal.support.metrics.Histogram;
import dev.kvserver.server.internal.support.metrics.LogMetrics;
import org.jspecify.annotations.Nullable;

/**
 * The log on a disk. Each append writes one {@link Frame} and syncs once. Files are
 * filled with zeros before they are used. The first one is small, so that a new server
 * starts fast, and later ones are larger, up to a limit. {@link LogRecovery} describes
 * how the log is read after a crash.
 * <p>
 * If a frame does not fit, the log continues in a new file:
 *
 * <pre>
 *   1. the new file is filled with zeros, given its header and synced;
 *      then it is renamed, and the directory is synced
 *   2. the old file is sealed with a last frame and synced
 *   3. frames go to the new file
 * </pre>
 *
 * No crash can leave a sealed file without a successor, so a missing successor means that
 * a file was lost.
 * <p>
 * Syncs can be deferred to {@link #sync()}. In that mode, an append only writes, and a
 * power failure may remove entries that were not synced.
 */
public final class SegmentLog implements Log {

	/** The default size that segments grow to, in bytes. */
	public static final long SEGMENT_BYTES_DEFAULT = 64L << 20;

	private static final long MIN_SEGMENT_BYTES = 4L << 10;

	private static final long MAX_FIRST_SEGMENT_BYTES = 512L << 10;

	/**
	 * The factor by which segments grow. The next segment is prepared once {@code 1 /
	 * GROWTH} of the active segment is used.
	 */
	private static final int GROWTH = 8;

	private static final long SEAL_BYTES = Frame.lengthWith(0);

	private final Disk disk;

	private final Path directory;

	private final long segmentBytes;

	private final SpareSegment spare;

	private final FrameWriter writer = new FrameWriter();

	private final LogMetrics metrics = new LogMetrics();

	private final SealedSegments sealed;

	private final long term;

	/** The first index from which the log has no gaps, as determined at startup. */
	private final long firstIndex;

	/** Whether syncs are deferred to {@link #sync()}. */
	private final boolean syncedLater;

	private Segment active;

	/** The file of the active segment, for readers. */
	private volatile Path activePath;

	private DiskFile file;

	/**
	 * The position of the next frame. The field below holds the chained checksum that the
	 * next frame continues from.
	 */
	private long position;

	private int chain;

	/** The position up to which the active segment is synced. */
	private long syncedPosition;

	private volatile long lastIndex;

	private volatile long syncedIndex;

	private volatile long appendedBytes;

	private @Nullable Throwable failure;

	private SegmentLog(Disk disk, Path directory, long segmentBytes, SpareSegment spare,
			@Nullable RecoveredLog recovered, boolean syncedLater, long storedIndex) {
		this.disk = disk;
		this.directory = directory;
		this.segmentBytes = segmentBytes;
		this.spare = spare;
		this.syncedLater = syncedLater;
		this.sealed = new SealedSegments(disk, directory, (recovered != null) ? recovered.sealed() : List.of());
		if (recovered == null) {
			this.term = FIRST_TERM;
			this.firstIndex = FIRST_INDEX;
			this.lastIndex = FIRST_INDEX - 1;
			this.active = new Segment(1, FIRST_INDEX, FIRST_TERM, Math.min(MAX_FIRST_SEGMENT_BYTES, segmentBytes), 0);
			this.file = spare.activateAs(this.active, directory);
			this.position = Frame.SECTOR;
		}
		else {
			this.term = recovered.term() + 1;
			boolean lost = recovered.syncedLater() && storedIndex > recovered.lastIndex();
			this.firstIndex = lost ? storedIndex + 1 : recovered.firstIndex();
			this.lastIndex = lost ? storedIndex : recovered.lastIndex();
			this.active = recovered.active();
			this.file = disk.open(recovered.activePath());
			this.position = recovered.end();
			this.chain = recovered.chain();
			this.appendedBytes = recovered.framesBytes();
		}
		this.activePath = this.active.path(directory);
		this.syncedPosition = this.position;
		this.syncedIndex = this.lastIndex;
	}

	/**
	 * Opens a log that syncs each append, see
	 * {@link #open(Disk, Path, long, boolean, boolean, long)}.
	 * @param disk the disk
	 * @param directory an existing directory that is only used by the log
	 * @param segmentBytes the size that segments grow to
	 * @param fresh whether the server has never been started with this data
	 * @return the log, ready to be replayed
	 */
	public static SegmentLog open(Disk disk, Path directory, long segmentBytes, boolean fresh) {
		return open(disk, directory, segmentBytes, fresh, false, 0);
	}

	/**
	 * Opens a log, or creates it if there is none. Opening an existing log repairs its
	 * tail if a crash interrupted a write, and begins a new term. Blocks on the disk.
	 * @param disk the disk
	 * @param directory an existing directory that is only used by the log
	 * @param segmentBytes the size that segments grow to, at least 4 KiB; rounded up to
	 * whole sectors
	 * @param fresh whether the server has never been started with this data. If
	 * {@code true}, the log must be absent or empty; otherwise it must exist
	 * @param syncedLater whether syncs are deferred to {@link #sync()}
	 * @param storedIndex the index up to which the store holds entries durably. If syncs
	 * were deferred to {@link #sync()}, the log may have lost some of these entries. In
	 * that case, the log continues after this index
	 * @return the log, ready to be replayed
	 * @throws StorageException if the disk fails or the log is damaged; the message
	 * contains file and offset, and the files are not changed
	 */
	public static SegmentLog open(Disk disk, Path directory, long segmentBytes, boolean fresh, boolean syncedLater,
			long storedIndex) {
		if (segmentBytes < MIN_SEGMENT_BYTES) {
			throw new IllegalArgumentException(
					"segmentBytes: %d (expected: >= %d)".formatted(segmentBytes, MIN_SEGMENT_BYTES));
		}
		RecoveredLog recovered = new LogRecovery(disk, directory).recover();
		if (recovered == null && !fresh) {
			throw CorruptionErrors.ofServer("there is no segment of the log in " + directory
					+ ". If the log has a directory of its own, set 'kv.server.store.wal-dir' (etcd: --wal-dir) to it, "
					+ "and check that its volume is mounted. Only if the log is lost, the data is damaged");
		}
		if (recovered != null && fresh && recovered.lastIndex() >= FIRST_INDEX) {
			throw CorruptionErrors
				.ofServer("%s contains a log up to index %d that does not belong to the data directory"
					.formatted(directory, recovered.lastIndex()));
		}
		SpareSegment spare = new SpareSegment(disk, directory);
		spare.remove();
		SegmentLog log = new SegmentLog(disk, directory, wholeSectors(segmentBytes), spare, recovered, syncedLater,
				storedIndex);
		if (recovered != null || syncedLater) {
			log.beginTerm();
		}
		return log;
	}

	private static long wholeSectors(long bytes) {
		return (bytes + Frame.SECTOR - 1) / Frame.SECTOR * Frame.SECTOR;
	}

	private void beginTerm() {
		try {
			makeSpace(Frame.lengthWith(0));
			mark();
		}
		catch (Throwable ex) {
			this.file.close();
			throw ex;
		}
	}

	@Override
	public long term() {
		return this.term;
	}

	@Override
	public long lastIndex() {
		return this.lastIndex;
	}

	/**
	 * The size of all entries that were appended or found at startup. Never decreases.
	 * @return bytes, including framing
	 */
	public long appendedBytes() {
		return this.appendedBytes;
	}

	public int fileCount() {
		return this.sealed.count() + 1;
	}

	@Override
	public LogMetrics metrics() {
		return this.metrics;
	}

	@Override
	public void append(List<LogEntry> batch) {
		appendRecords(batch);
	}

	/**
	 * Appends records of any type, see {@link #append}.
	 * @param batch at least one record; indexes follow {@link #lastIndex()} without a
	 * gap, terms are {@link #term()}
	 */
	public void appendRecords(List<? extends LogRecord> batch) {
		requireUsable();
		long first = batch.get(0).index();
		long last = batch.get(batch.size() - 1).index();
		if (first != this.lastIndex + 1 || last != this.lastIndex + batch.size()) {
			throw new IllegalArgumentException("indexes: %d to %d, %d entries (expected: from %d)".formatted(first,
					last, batch.size(), this.lastIndex + 1));
		}
		try {
			long bodyLength = FrameWriter.bodyLength(batch);
			makeSpace(Frame.lengthWith(bodyLength));
			this.writer.unsynced(unsynced());
			write(this.writer.entries(this.active.number(), this.position, this.chain, batch,
					Math.toIntExact(bodyLength)));
			if (!this.syncedLater) {
				force();
				this.syncedIndex = last;
			}
			this.lastIndex = last;
		}
		catch (Throwable ex) {
			this.failure = ex;
			throw ex;
		}
	}

	private void requireUsable() {
		if (this.failure != null) {
			throw new StorageException("the log in " + this.directory + " has failed and accepts no more entries",
					this.failure);
		}
	}

	/** Writes and syncs a frame that begins the term. */
	private void mark() {
		this.writer.unsynced(unsynced());
		write(this.writer.mark(this.active.number(), this.position, this.chain, FrameKind.TERM, this.lastIndex + 1,
				this.term));
		force();
	}

	/** The value of {@link Frame#unsynced()} for the next frame. */
	private int unsynced() {
		return this.syncedLater ? 1 + (int) ((this.position - this.syncedPosition) / Frame.SECTOR) : 0;
	}

	private void write(Frame frame) {
		long begin = Histogram.begin();
		this.file.write(this.writer.bytes(frame, this.active.sizeBytes()), frame.position());
		this.metrics.writes().observe(Histogram.begin() - begin);
		this.metrics.bytes().add(frame.length());
		this.position = frame.end();
		this.chain = frame.chain();
		long appended = this.appendedBytes + frame.length();
		this.appendedBytes = appended;
		if (this.position >= this.active.sizeBytes() / GROWTH) {
			this.spare.want(nextSegmentBytes());
		}
	}

	private long nextSegmentBytes() {
		return Math.min(GROWTH * this.active.sizeBytes(), this.segmentBytes);
	}

	private void force() {
		long begin = Histogram.begin();
		this.file.force();
		this.metrics.syncs().end(begin);
		this.syncedPosition = this.position;
	}

	/**
	 * The index of the last durable entry.
	 * @return the index; below {@link #lastIndex()} only if syncs are deferred to
	 * {@link #sync()}
	 */
	public long syncedIndex() {
		return this.syncedIndex;
	}

	/**
	 * Makes all appended entries durable; does nothing if they are already durable.
	 * Called by the appending thread; blocks.
	 * @throws dev.kvserver.server.failure.StorageException if the disk fails, after which
	 * the log is unusable, as after a failed append
	 */
	public void sync() {
		requireUsable();
		if (this.syncedPosition < this.position) {
			try {
				force();
				this.syncedIndex = this.lastIndex;
			}
			catch (Throwable ex) {
				this.failure = ex;
				throw ex;
			}
		}
	}

	/** Continues in a new segment if this one has no space for a frame and the seal. */
	private void makeSpace(long frameLength) {
		if (this.position + frameLength + SEAL_BYTES > this.active.sizeBytes()) {
			long marksBytes = this.syncedLater ? 2 * SEAL_BYTES : SEAL_BYTES;
			roll(Math.max(nextSegmentBytes(), Frame.SECTOR + frameLength + marksBytes));
		}
	}

	private void roll(long sizeBytes) {
		long nextIndex = this.lastIndex + 1;
		this.writer.unsynced(unsynced());
		Frame seal = this.writer.mark(this.active.number(), this.position, this.chain, FrameKind.SEAL, nextIndex,
				this.term);
		Segment next = new Segment(this.active.number() + 1, nextIndex, this.term, sizeBytes, seal.chain());
		DiskFile nextFile = this.spare.activateAs(next, this.directory);
		try {
			write(seal);
			force();
		}
		catch (Throwable ex) {
			nextFile.close();
			throw ex;
		}
		this.file.close();
		this.sealed.add(new SealedSegment(this.active.path(this.directory), this.lastIndex));
		this.active = next;
		this.activePath = next.path(this.directory);
		this.file = nextFile;
		this.position = Frame.SECTOR;
		this.syncedPosition = this.position;
		this.syncedIndex = this.lastIndex;
		if (this.syncedLater) {
			mark();
		}
	}

	@Override
	public void replay(long afterIndex, CommitSink sink) {
		if (afterIndex > this.lastIndex) {
			throw CorruptionErrors.ofServer("the log in %s ends at index %d, but the store has applied index %d"
				.formatted(this.directory, this.lastIndex, afterIndex));
		}
		if (this.firstIndex > afterIndex + 1) {
			throw CorruptionErrors.ofServer("the log in %s begins at index %d, but the store has applied index %d"
				.formatted(this.directory, this.firstIndex, afterIndex));
		}
		Replay replay = new Replay(sink);
		replayRecords(afterIndex, InternalRaftRequest.parser(), replay);
		replay.flush();
	}

	/**
	 * Replays records of any type, see {@link #replay}.
	 * @param <M> the type of the messages
	 * @param afterIndex the index after which the replay starts, 0 for all records
	 * @param parser reads the messages
	 * @param sink receives the records
	 */
	public <M extends MessageLite> void replayRecords(long afterIndex, Parser<M> parser, RecordSink<M> sink) {
		RecordReplay<M> replay = new RecordReplay<>(this.disk, afterIndex, parser, sink);
		this.sealed.after(afterIndex).forEach(replay::segment);
		replay.segment(this.active.path(this.directory));
	}

	/**
	 * Returns a reader for single records, which can be used while others are appended.
	 * @param <M> the type of the messages
	 * @param parser reads the messages
	 * @return the reader, to be closed before the log
	 */
	public <M extends MessageLite> RecordReader<M> reader(Parser<M> parser) {
		return new RecordReader<>(this, parser);
	}

	/** The file that contains an existing entry. Any thread. */
	Path segmentOf(long index) {
		// Read the active path first, since a segment is added to the sealed segments
		// before its successor becomes active.
		Path active = this.activePath;
		Path path = this.sealed.containing(index);
		return (path != null) ? path : active;
	}

	Disk disk() {
		return this.disk;
	}

	/**
	 * Allows the log to delete entries that the store holds durably. Only whole files are
	 * deleted. Any thread; blocks on the disk.
	 * @param index the first index to keep
	 */
	public void truncateBefore(long index) {
		this.sealed.truncateBefore(index);
	}

	/** Whether {@link #truncateBefore} would delete a file. Any thread. */
	boolean hasFileBefore(long index) {
		return this.sealed.hasBefore(index);
	}

	/** Whether {@link #prepare()} has something to do. Any thread; does not block. */
	public boolean isUnprepared() {
		return this.spare.isMissing();
	}

	/**
	 * Prepares the next file, so that appends do not have to wait for it. Called
	 * regularly by the thread that truncates. Blocks on the disk.
	 */
	public void prepare() {
		this.spare.prepare();
	}

	/**
	 * Syncs all entries and closes the files. Must not be called while other threads use
	 * the log.
	 */
	@Override
	public void close() {
		try {
			if (this.failure == null) {
				sync();
			}
		}
		finally {
			this.failure = new IllegalStateException("the log is closed");
			closeFiles();
		}
	}

	private void closeFiles() {
		try {
			this.spare.remove();
		}
		finally {
			this.file.close();
		}
	}

}
