package dev.kvserver.server.internal.engine.startup;

import dev.kvserver.api.internal.format.Build;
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
 * @param build determines which formats are read and written; tests use it to simulate
 * other releases
 */
public record DiskOptions(Disk disk, long segmentBytes, Build build) {

	/** The disk of the machine. */
	public static final DiskOptions DEFAULT = new DiskOptions(new FileDisk(), SegmentLog.SEGMENT_BYTES_DEFAULT);

	public DiskOptions(Disk disk, long segmentBytes) {
		this(disk, segmentBytes, Build.CURRENT);
	}

	public DiskOptions withBuild(Build value) {
		return new DiskOptions(this.disk, this.segmentBytes, value);
	}

	/** Returns a disk that ignores syncs. */
	public DiskOptions unsynced() {
		return new DiskOptions(new UnsyncedDisk(this.disk), this.segmentBytes, this.build);
	}

}
