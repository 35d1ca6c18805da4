package dev.kvserver.server.internal.store.mvcc.checkpoint;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.zip.CRC32C;

import org.jspecify.annotations.Nullable;

import dev.kvserver.server.internal.store.storage.Checksums;

/**
 * The header of a checkpoint of the index. All numbers are big-endian.
 * <p>
 * {@code lastChange} ties the checkpoint to the storage: it is the checksum of the last
 * change in the checkpoint. A storage that contains this change also contains all earlier
 * changes, and is the storage that the checkpoint was made from.
 *
 * @param revision the revision of the index
 * @param compactRevision history below this revision may be missing, -1 for none
 * @param keys the number of keys
 * @param blocks the number of blocks that follow
 * @param lastChange the checksum of the last change in {@code revision}
 */
record CheckpointHeader(long revision, long compactRevision, long keys, long blocks, int lastChange) {

	/** Must be changed whenever the format changes. */
	private static final byte[] MAGIC = "kvindex3".getBytes(StandardCharsets.US_ASCII);

	static final int BYTES = 8 + 4 * Long.BYTES + 2 * Integer.BYTES;

	ByteBuffer encode() {
		ByteBuffer bytes = ByteBuffer.allocate(BYTES);
		bytes.put(MAGIC).putLong(this.revision).putLong(this.compactRevision).putLong(this.keys).putLong(this.blocks);
		bytes.putInt(this.lastChange);
		return bytes.putInt(Checksums.crc32c(bytes, BYTES - Integer.BYTES)).flip();
	}

	/** Decodes a header; returns {@code null} if it is damaged or has another format. */
	static @Nullable CheckpointHeader decode(ByteBuffer bytes) {
		byte[] magic = new byte[MAGIC.length];
		bytes.get(0, magic);
		boolean intact = Arrays.equals(magic, MAGIC)
				&& bytes.getInt(BYTES - Integer.BYTES) == Checksums.crc32c(bytes, BYTES - Integer.BYTES);
		return intact ? new CheckpointHeader(bytes.getLong(8), bytes.getLong(16), bytes.getLong(24), bytes.getLong(32),
				bytes.getInt(40)) : null;
	}

	/** The checksum of a stored change. */
	static int checksum(byte[] key, byte[] value) {
		CRC32C crc = new CRC32C();
		crc.update(key);
		crc.update(value);
		return (int) crc.getValue();
	}

}
