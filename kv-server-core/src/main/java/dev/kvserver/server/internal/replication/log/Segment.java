package dev.kvserver.server.internal.replication.log;

import java.nio.ByteBuffer;
import java.nio.file.Path;

import dev.kvserver.server.internal.store.storage.Checksums;
import dev.kvserver.server.internal.store.storage.CorruptionErrors;

/**
 * The first sector of a segment file. This sector is made durable before the file gets
 * its final name. Segments have consecutive numbers, and each contains the checksum with
 * which its predecessor must end. Numbers are big-endian:
 *
 * <pre>
 *    0  magic "KVLOG001"
 *    8  number
 *   16  index of the first entry
 *   24  term in force at its start
 *   32  size of the file
 *   40  chain of the last frame of the segment before
 *   44  check: CRC32C of the bytes 0 to 44
 *   48  zeros up to the end of the sector, then frames
 * </pre>
 *
 * @param number the number of the segment, from 1
 * @param firstIndex the index of its first entry, which may not exist yet
 * @param term the term in force at its start
 * @param sizeBytes the size of the file
 * @param previousChain the chained checksum that its first frame continues from
 */
record Segment(long number, long firstIndex, long term, long sizeBytes, int previousChain) {

	static final String SUFFIX = ".log";

	private static final long MAGIC = 0x4b56_4c4f_4730_3031L;

	private static final int CHECK_AT = 44;

	private static final int HEAD = 48;

	/**
	 * Returns the segment's file. The file name consists of the segment's number and
	 * first index in hexadecimal.
	 */
	Path path(Path directory) {
		return path(directory, this.number, this.firstIndex);
	}

	static Path path(Path directory, long number, long firstIndex) {
		return directory.resolve("%016x-%016x".formatted(number, firstIndex) + SUFFIX);
	}

	/** The sector as it is written. */
	ByteBuffer sector() {
		ByteBuffer sector = ByteBuffer.allocate(Frame.SECTOR);
		sector.putLong(MAGIC)
			.putLong(this.number)
			.putLong(this.firstIndex)
			.putLong(this.term)
			.putLong(this.sizeBytes)
			.putInt(this.previousChain);
		sector.putInt(Checksums.crc32c(sector, CHECK_AT));
		return sector.rewind();
	}

	/**
	 * Reads a first sector.
	 * @param sector the sector, which may be incomplete
	 * @param path the file; its name must match the content
	 * @param fileBytes the actual size of the file
	 */
	static Segment of(ByteBuffer sector, Path path, long fileBytes) {
		if (sector.limit() < Frame.SECTOR) {
			throw CorruptionErrors.atOffset(path, sector.limit(), "it ends within its header");
		}
		Segment segment = new Segment(sector.getLong(8), sector.getLong(16), sector.getLong(24), sector.getLong(32),
				sector.getInt(40));
		boolean intact = sector.getLong(0) == MAGIC && sector.getInt(CHECK_AT) == Checksums.crc32c(sector, CHECK_AT)
				&& FrameWriter.isBlank(sector, HEAD, Frame.SECTOR - HEAD);
		if (!intact || !segment.hasPossibleSize(fileBytes)) {
			throw CorruptionErrors.atOffset(path, 0, "its header is not valid");
		}
		if (!path.equals(segment.path(path.resolveSibling(".").normalize()))) {
			throw CorruptionErrors.atOffset(path, 8, "it is segment %d from index %d, not what its name says"
				.formatted(segment.number, segment.firstIndex));
		}
		return segment;
	}

	/**
	 * Checks the size in the header, which bounds how much a recovery allocates, reads
	 * and writes. That size may exceed the actual file size, since the file may have been
	 * truncated. In that case, it must not exceed the default segment size.
	 */
	private boolean hasPossibleSize(long fileBytes) {
		return this.sizeBytes > Frame.SECTOR && this.sizeBytes % Frame.SECTOR == 0
				&& this.sizeBytes <= Math.max(fileBytes, SegmentLog.SEGMENT_BYTES_DEFAULT);
	}

}
