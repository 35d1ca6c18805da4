package dev.kvserver.server.internal.replication.log;

import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

import dev.kvserver.server.internal.store.storage.Disk;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import static java.util.Objects.requireNonNull;

/**
 * Reads a log after a shutdown or a crash, and repairs its tail.
 * <p>
 * The last append may be incomplete. It was not acknowledged and must be removed.
 * Everything before it was acknowledged, and if any of that is damaged, the server must
 * refuse to start. Ending the log at the first invalid checksum would silently lose
 * acknowledged entries, and rejecting every invalid checksum would require manual work
 * after each power failure. etcd checks whether a sector of the invalid record is blank
 * (server/storage/wal/decoder.go), which mistakes a damaged value full of zeros for a
 * torn write.
 * <p>
 * This class removes invalid data only if the data lies after everything that was ever
 * synced and could be the result of an interrupted write. {@link SegmentWalk} makes that
 * decision. Any other invalid data fails the recovery with an error that names the file
 * and the offset, and the disk is left unchanged.
 * <p>
 * The remaining frames are rewritten and synced, unless a later write proves that they
 * were already synced. This is necessary because the last frame of a killed server may
 * exist only in the page cache, and the kernel does not retry a write after a failed
 * sync.
 * <p>
 * A log that acknowledged entries before it synced them may have lost entries that the
 * store had already made durable. In that case, the log continues after the store's last
 * index.
 */
final class LogRecovery {

	private static final Logger logger = LoggerFactory.getLogger(LogRecovery.class);

	private final Disk disk;

	private final Path directory;

	private final List<SealedSegment> sealed = new ArrayList<>();

	private final List<SegmentReader> readers = new ArrayList<>();

	private long framesBytes;

	LogRecovery(Disk disk, Path directory) {
		this.disk = disk;
		this.directory = directory;
	}

	/**
	 * Reads all segments and repairs the log's tail. Returns null if there is no segment.
	 */
	@Nullable RecoveredLog recover() {
		List<Path> paths = segments(this.disk, this.directory);
		if (paths.isEmpty()) {
			return null;
		}
		try {
			return recover(paths);
		}
		finally {
			this.readers.forEach(SegmentReader::close);
		}
	}

	/** The segment files of a directory, oldest first. */
	static List<Path> segments(Disk disk, Path directory) {
		return disk.list(directory).stream().filter((path) -> path.toString().endsWith(Segment.SUFFIX)).toList();
	}

	private RecoveredLog recover(List<Path> paths) {
		SegmentReader reader = open(paths.get(0));
		SegmentWalk walk = SegmentWalk.first(reader);
		for (int i = 1; i < paths.size(); i++) {
			SegmentReader successor = open(paths.get(i));
			boolean unused = i == paths.size() - 1 && successor.firstWritten(Frame.SECTOR) < 0;
			walk.run(unused);
			walk.requireSuccessor(successor);
			if (unused) {
				repair(walk);
			}
			if (!walk.isSealed()) {
				drop(successor);
				return recovered(walk);
			}
			this.sealed.add(new SealedSegment(reader.path(), walk.lastIndex()));
			this.framesBytes += walk.framesBytes();
			closeOldest();
			reader = successor;
			walk = walk.next(successor);
		}
		walk.run(true);
		walk.requireNoSeal();
		repair(walk);
		return recovered(walk);
	}

	private SegmentReader open(Path path) {
		SegmentReader reader = SegmentReader.open(this.disk, path);
		this.readers.add(reader);
		return reader;
	}

	private void closeOldest() {
		this.readers.remove(0).close();
	}

	/**
	 * A segment is created before its predecessor is sealed. If the server stopped in
	 * between, the new segment has no frames, and its predecessor is still the last one.
	 */
	private void drop(SegmentReader unused) {
		logger.info("Deleting the log segment {}, which was never used", unused.path());
		this.disk.delete(unused.path());
		this.disk.syncDirectory(this.directory);
	}

	private void repair(SegmentWalk walk) {
		SegmentReader reader = walk.reader();
		if (walk.isTorn()) {
			logger.warn("Removing an interrupted write from the end of {}, at offset {}. It was not acknowledged",
					reader.path(), walk.end());
			ByteBuffer zeros = ByteBuffer.allocate(Frame.SECTOR);
			long sector = reader.firstWritten(walk.end());
			while (sector >= 0) {
				reader.file().write(zeros.clear(), sector);
				sector = reader.firstWritten(sector + Frame.SECTOR);
			}
			reader.file().force();
		}
		ZeroFill.extend(reader.file(), reader.segment().sizeBytes());
		Frame last = walk.lastFrame();
		if (last != null) {
			rewrite(reader, last);
		}
		reader.file().force();
		this.disk.syncDirectory(this.directory);
	}

	/** Rewrites all frames that may not have been synced. */
	private static void rewrite(SegmentReader reader, Frame last) {
		long position = last.syncedTo();
		while (position < last.position()) {
			Frame frame = requireNonNull(reader.head(position));
			reader.file().write(reader.bytes(frame), position);
			position = frame.end();
		}
		reader.file().write(reader.bytes(last), last.position());
	}

	private RecoveredLog recovered(SegmentWalk walk) {
		SegmentReader reader = walk.reader();
		return new RecoveredLog(this.sealed, reader.path(), reader.segment(), walk.end(), walk.chain(),
				walk.firstIndex(), walk.lastIndex(), walk.term(), this.framesBytes + walk.framesBytes(),
				walk.isSyncedLater());
	}

	/** A segment that no longer grows. */
	record SealedSegment(Path path, long lastIndex) {
	}

	/**
	 * The content of the log, and where to continue.
	 *
	 * @param sealed the segments that no longer grow, oldest first
	 * @param activePath the file of the last segment
	 * @param active the last segment
	 * @param end the position after its last frame
	 * @param chain the chain of the last frame
	 * @param firstIndex the index from which all entries exist
	 * @param lastIndex the index of the last entry
	 * @param term the last term
	 * @param framesBytes the size of all frames
	 * @param syncedLater whether the log acknowledged entries before it synced them. If
	 * so, a power failure may have removed its last entries
	 */
	record RecoveredLog(List<SealedSegment> sealed, Path activePath, Segment active, long end, int chain,
			long firstIndex, long lastIndex, long term, long framesBytes, boolean syncedLater) {
	}

}
