package dev.kvserver.server.internal.store.storage;

import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;

import dev.kvserver.server.failure.StorageException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks the free space in the directories of a server, and whether they are writable.
 * Any thread; blocks on the disk.
 */
public final class FreeSpace {

	private static final Logger logger = LoggerFactory.getLogger(FreeSpace.class);

	private static final String PROBE = "probe.tmp";

	private static final int PROBE_BYTES = 4 << 10;

	private final Disk disk;

	private final List<Path> directories;

	FreeSpace(Disk disk, List<Path> directories) {
		this.disk = disk;
		this.directories = directories;
	}

	/** Returns the lowest free space among the directories, in bytes. */
	public long bytes() {
		return this.directories.stream().mapToLong(this.disk::usableBytes).min().orElseThrow();
	}

	/**
	 * Whether a small file can be written durably to each directory.
	 * @return {@code false} if the write failed in any directory
	 */
	public boolean isWritable() {
		try {
			this.directories.forEach(this::write);
			return true;
		}
		catch (StorageException ex) {
			logger.debug("The disk cannot be written", ex);
			return false;
		}
	}

	private void write(Path directory) {
		Path probe = directory.resolve(PROBE);
		this.disk.delete(probe);
		try (DiskFile file = this.disk.create(probe)) {
			file.write(ByteBuffer.allocate(PROBE_BYTES), 0);
			file.force();
		}
		finally {
			this.disk.delete(probe);
		}
	}

}
