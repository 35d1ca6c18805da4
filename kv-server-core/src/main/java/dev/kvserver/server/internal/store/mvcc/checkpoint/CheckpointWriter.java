package dev.kvserver.server.internal.store.mvcc.checkpoint;

import java.nio.ByteBuffer;
import java.util.function.BooleanSupplier;

import dev.kvserver.server.internal.store.mvcc.index.KeyIndex;
import dev.kvserver.server.internal.store.mvcc.index.Revision;
import dev.kvserver.server.internal.store.mvcc.index.TreeIndex;
import dev.kvserver.server.internal.store.mvcc.view.StoreView;
import dev.kvserver.server.internal.store.storage.Bucket;
import dev.kvserver.server.internal.store.storage.Disk;
import dev.kvserver.server.internal.store.storage.DiskFile;
import dev.kvserver.server.internal.store.storage.Storage;
import org.jspecify.annotations.Nullable;

/**
 * Writes a checkpoint of the index to a temporary file. Once that file is complete and
 * durable, the storage is flushed so that the same changes are durable there. Only then
 * does the file replace the previous checkpoint.
 */
final class CheckpointWriter {

	/**
	 * The file is synced each time this many bytes have been written, since one large
	 * sync would delay the log's syncs.
	 */
	private static final int BYTES_PER_SYNC = 2 << 20;

	private final CheckpointFile file;

	private final Storage storage;

	CheckpointWriter(CheckpointFile file, Storage storage) {
		this.file = file;
		this.storage = storage;
	}

	/**
	 * Writes the index of a view.
	 * @param view the view
	 * @param stopped checked from time to time; {@code true} to stop early
	 * @return the number of changes in the checkpoint, or -1 if it was not written
	 */
	long write(StoreView view, BooleanSupplier stopped) {
		Disk disk = this.file.disk();
		Integer lastChange = lastChange(this.storage, view.revision());
		if (lastChange == null) {
			return -1;
		}
		disk.delete(this.file.temporary());
		boolean renamed = false;
		try {
			long size = writeTemporary(view, lastChange, stopped);
			if (size >= 0) {
				this.storage.flush();
				disk.rename(this.file.temporary(), this.file.path());
				renamed = true;
				disk.syncDirectory(this.file.directory());
			}
			return size;
		}
		finally {
			if (!renamed) {
				disk.delete(this.file.temporary());
			}
		}
	}

	private long writeTemporary(StoreView view, int lastChange, BooleanSupplier stopped) {
		try (DiskFile open = this.file.disk().create(this.file.temporary())) {
			return write(open, view, lastChange, stopped);
		}
	}

	private static long write(DiskFile open, StoreView view, int lastChange, BooleanSupplier stopped) {
		CheckpointBlock block = new CheckpointBlock(view.revision());
		TreeIndex.Cursor cursor = view.index().cursor(new byte[0]);
		long position = CheckpointHeader.BYTES;
		long keys = 0;
		long blocks = 0;
		long size = 0;
		for (KeyIndex key = cursor.next(); key != null; key = cursor.next()) {
			block.add(key);
			keys++;
			size += 1 + key.olderCount();
			if (block.isFull()) {
				if (stopped.getAsBoolean()) {
					return -1;
				}
				position += write(open, position, block.encode(blocks++));
				block.begin();
			}
		}
		if (!block.isEmpty()) {
			write(open, position, block.encode(blocks++));
		}
		open.write(new CheckpointHeader(view.revision(), view.compactRevision(), keys, blocks, lastChange).encode(), 0);
		open.force();
		return size;
	}

	private static int write(DiskFile open, long position, ByteBuffer block) {
		int size = block.remaining();
		open.write(block, position);
		if ((position + size) / BYTES_PER_SYNC > position / BYTES_PER_SYNC) {
			open.force();
		}
		return size;
	}

	/**
	 * The checksum of the last stored change in a revision, or {@code null} if there is
	 * no change.
	 */
	static @Nullable Integer lastChange(Storage storage, long revision) {
		Integer checksum = null;
		byte[] from = Revision.encode(revision, 0, false);
		try (Storage.Scan scan = storage.scan(Bucket.KEY, from, Revision.encode(revision + 1, 0, false))) {
			while (scan.next()) {
				checksum = CheckpointHeader.checksum(scan.key(), scan.value());
			}
		}
		return checksum;
	}

}
