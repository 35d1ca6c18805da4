package dev.kvserver.server.internal.replication.log;

import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

import org.jspecify.annotations.Nullable;

/**
 * The header of a frame. An append writes one frame, with one write and one sync. A frame
 * starts at a sector boundary and fills whole sectors. Numbers are big-endian:
 *
 * <pre>
 *    0  magic "KVFR"
 *    4  check       CRC32C of segment, position and the bytes 8 to 48 of this header
 *    8  chain       CRC32C of the previous frame's chain and the bytes from 12 to the body's end
 *   12  kind
 *   16  body length in bytes
 *   20  count of entries
 *   24  index of the first entry, or of the next one if there is none
 *   32  term
 *   40  blank       number of the frame's sectors that only contain zeros
 *   44  unsynced    0 if the log syncs each append; otherwise 1 plus the number of
 *                   preceding sectors that were not synced when the frame was written
 *   48  body: for each entry a varint length and the encoded request
 *       "KVFE", then zeros up to the end of the sector
 * </pre>
 *
 * After a crash, the last frame may be torn: any of its sectors may still have their
 * previous content, which is zeros. A torn frame must be distinguished from a damaged
 * byte in an acknowledged frame. The chained checksum detects both, but cannot tell them
 * apart. A frame that is followed by another one was complete, since nothing is written
 * before the previous frame is synced. The header has its own checksum, which does not
 * depend on the chain, so that a frame is recognized even if the previous one is
 * unreadable. The last frame is torn only if it has more blank sectors than its header
 * records, or if its end mark is missing.
 * <p>
 * If a log acknowledges entries before it syncs them, a power failure may tear several
 * frames. In that mode, each frame records how much of the preceding data was synced,
 * which distinguishes torn frames from damage. Each segment starts with an empty frame
 * that is synced before any other frame is written, so recovery can always tell which
 * mode a log used.
 *
 * @param position the offset of the frame in its segment
 * @param chain the chained checksum up to and including this frame
 * @param kind its kind
 * @param bodyLength the length of the body in bytes
 * @param count the number of entries
 * @param firstIndex the index of the first entry, or of the next one
 * @param term the term of the entries
 * @param blankSectors how many of its sectors were written blank
 * @param unsynced 0 if the log syncs each append; otherwise 1 plus the number of
 * preceding sectors that may not have been synced
 */
record Frame(long position, int chain, FrameKind kind, int bodyLength, int count, long firstIndex, long term,
		int blankSectors, int unsynced) {

	static final int SECTOR = 512;

	static final int MAGIC = 0x4b56_4652;

	static final int END = 0x4b56_4645;

	static final int CHECK_AT = 4;

	static final int CHAIN_AT = 8;

	/** The offset of the first byte that the chained checksum covers. */
	static final int CHAINED_FROM = 12;

	static final int HEAD = 48;

	/** The length of the whole frame with a body of the given length. */
	static long lengthWith(long bodyLength) {
		return (HEAD + bodyLength + Integer.BYTES + SECTOR - 1) / SECTOR * SECTOR;
	}

	/** The length of the whole frame in bytes. */
	long length() {
		return lengthWith(this.bodyLength);
	}

	/** The position after the frame. */
	long end() {
		return this.position + length();
	}

	/** The index of the last entry up to and including this frame. */
	long lastIndex() {
		return this.firstIndex + this.count - 1;
	}

	/** Writes the header to the start of the buffer, without its checksum. */
	void putHead(ByteBuffer buffer) {
		buffer.putInt(0, MAGIC);
		buffer.putInt(CHAIN_AT, this.chain);
		buffer.putInt(CHAINED_FROM, this.kind.code());
		buffer.putInt(16, this.bodyLength);
		buffer.putInt(20, this.count);
		buffer.putLong(24, this.firstIndex);
		buffer.putLong(32, this.term);
		buffer.putInt(40, this.blankSectors);
		buffer.putInt(44, this.unsynced);
	}

	Frame withChain(int chain) {
		return new Frame(this.position, chain, this.kind, this.bodyLength, this.count, this.firstIndex, this.term,
				this.blankSectors, this.unsynced);
	}

	/**
	 * Whether the log that wrote this frame acknowledges entries before it syncs them.
	 */
	boolean isSyncedLater() {
		return this.unsynced > 0;
	}

	/**
	 * The position up to which the segment had been synced when this frame was written.
	 */
	long syncedTo() {
		return this.position - (long) SECTOR * Math.max(0, this.unsynced - 1);
	}

	/**
	 * Reads a frame header. Returns null unless the bytes are a valid header that was
	 * written at the given position in the given segment.
	 */
	static @Nullable Frame head(ByteBuffer buffer, int at, long segment, long position) {
		if (buffer.getInt(at) != MAGIC || buffer.getInt(at + CHECK_AT) != check(buffer, at, segment, position)) {
			return null;
		}
		FrameKind kind = FrameKind.of(buffer.getInt(at + CHAINED_FROM));
		int bodyLength = buffer.getInt(at + 16);
		int count = buffer.getInt(at + 20);
		if (kind == null || bodyLength < 0 || count < 0 || buffer.getInt(at + 44) < 0) {
			return null;
		}
		return new Frame(position, buffer.getInt(at + CHAIN_AT), kind, bodyLength, count, buffer.getLong(at + 24),
				buffer.getLong(at + 32), buffer.getInt(at + 40), buffer.getInt(at + 44));
	}

	/**
	 * Computes the checksum of a complete header. The checksum includes the segment and
	 * the position, so a stale or moved header fails the check.
	 */
	static int check(ByteBuffer buffer, int at, long segment, long position) {
		CRC32C crc = new CRC32C();
		update(crc, segment);
		update(crc, position);
		crc.update(buffer.slice(at + CHAIN_AT, HEAD - CHAIN_AT));
		return (int) crc.getValue();
	}

	/**
	 * Computes the chained checksum up to and including a frame, given its bytes from the
	 * header to the end of the body.
	 */
	static int chain(int previous, byte[] bytes, int at, int bodyLength) {
		CRC32C crc = new CRC32C();
		for (int shift = 24; shift >= 0; shift -= 8) {
			crc.update(previous >>> shift);
		}
		crc.update(bytes, at + CHAINED_FROM, HEAD - CHAINED_FROM + bodyLength);
		return (int) crc.getValue();
	}

	private static void update(CRC32C crc, long value) {
		for (int shift = 56; shift >= 0; shift -= 8) {
			crc.update((int) (value >>> shift));
		}
	}

}
