package dev.kvserver.server.internal.replication.log;

import java.nio.file.Path;

import dev.kvserver.server.internal.store.storage.Disk;
import dev.kvserver.server.internal.store.storage.DiskFile;

/**
 * The file that becomes the next segment. A background thread fills it with zeros. If the
 * file is not ready in time, the log either waits for that thread or creates the file
 * itself.
 */
final class SpareSegment {

	private static final String NAME = "spare.tmp";

	private final Disk disk;

	private final Path path;

	/** The size of the next segment; 0 if none is needed soon. */
	private volatile long wantedBytes;

	/** The size of the file if it is complete and synced; 0 if there is none. */
	private volatile long readyBytes;

	SpareSegment(Disk disk, Path directory) {
		this.disk = disk;
		this.path = directory.resolve(NAME);
	}

	/** Requests a segment of the given size. Any thread; does not block. */
	void want(long sizeBytes) {
		this.wantedBytes = sizeBytes;
	}

	/** Whether {@link #prepare()} has something to do. Any thread; does not block. */
	boolean isMissing() {
		return this.wantedBytes != 0 && this.wantedBytes != this.readyBytes;
	}

	/** Creates the requested file unless it is ready. */
	synchronized void prepare() {
		long wanted = this.wantedBytes;
		if (wanted != 0 && wanted != this.readyBytes) {
			this.readyBytes = 0;
			create(wanted).close();
			this.readyBytes = wanted;
		}
	}

	/**
	 * Turns the file into a segment.
	 * @param segment the segment, whose size may differ from the requested size
	 * @param directory the log's directory
	 * @return the open file; its name is durable
	 */
	synchronized DiskFile activateAs(Segment segment, Path directory) {
		boolean usable = segment.sizeBytes() == this.readyBytes;
		this.readyBytes = 0;
		this.wantedBytes = 0;
		DiskFile file = usable ? this.disk.open(this.path) : create(segment.sizeBytes());
		try {
			file.write(segment.sector(), 0);
			file.force();
			this.disk.rename(this.path, segment.path(directory));
			this.disk.syncDirectory(directory);
		}
		finally {
			file.close();
		}
		// Reopen the file, so that error messages show its new name.
		return this.disk.open(segment.path(directory));
	}

	private DiskFile create(long sizeBytes) {
		this.disk.delete(this.path);
		DiskFile file = this.disk.create(this.path);
		try {
			ZeroFill.extend(file, sizeBytes);
			return file;
		}
		catch (Throwable ex) {
			file.close();
			this.disk.delete(this.path);
			throw ex;
		}
	}

	/**
	 * Deletes the file, even if it was left by an earlier process, and cancels the
	 * request for a new segment.
	 */
	synchronized void remove() {
		this.readyBytes = 0;
		this.wantedBytes = 0;
		this.disk.delete(this.path);
	}

}
