package dev.kvserver.server.internal.replication.log;

import java.nio.ByteBuffer;

import dev.kvserver.server.internal.store.storage.DiskFile;

/**
 * Fills a file with zeros up to its full size. Otherwise, the first write to each block
 * would allocate it, or mark it as written, and a sync would also have to wait for the
 * file system's journal.
 */
final class ZeroFill {

	/**
	 * Deliberately small: Linux caches a file in units as large as the writes that filled
	 * it, and larger units make each later sync slower.
	 */
	private static final ByteBuffer ZEROS = ByteBuffer.allocateDirect(16 << 10);

	/**
	 * The file is synced in steps of this size, so that a sync of the log never has to
	 * wait for the whole file.
	 */
	private static final int STEP_BYTES = 4 << 20;

	private ZeroFill() {
	}

	/**
	 * Extends a file with zeros and syncs it, unless the file is already large enough.
	 */
	static void extend(DiskFile file, long sizeBytes) {
		long position = file.size();
		long forced = position;
		while (position < sizeBytes) {
			int length = (int) Math.min(ZEROS.capacity(), sizeBytes - position);
			file.write(ZEROS.duplicate().limit(length), position);
			position += length;
			if (position - forced >= STEP_BYTES || position == sizeBytes) {
				file.force();
				forced = position;
			}
		}
	}

}
