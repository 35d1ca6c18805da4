package dev.kvserver.server.internal.engine.startup;

import dev.kvserver.server.internal.replication.log.SegmentLog;
import dev.kvserver.server.internal.store.storage.Disk;
import dev.kvserver.server.internal.store.storage.FileDisk;
import dev.kvserver.server.internal.store.storage.UnsyncedDisk;

/**
 * The disk for the log and the data directory. The database accesses its files directly.
 *
 * @param disk the disk
 * @param segmentBytes the size of log segments, and the size of the log after which the
 * database is flushed
 */
public record DiskOptions(Disk disk, long segmentBytes) {

	/** The disk of the machine. */
	public static final DiskOptions DEFAULT = new DiskOptions(new FileDisk(), SegmentLog.SEGMENT_BYTES_DEFAULT);

	/** Returns a disk that ignores syncs. */
	public DiskOptions unsynced() {
		return new DiskOptions(new UnsyncedDisk(this.disk), this.segmentBytes);
	}

}
