package dev.kvserver.server.internal.replication.compact;

import java.nio.ByteBuffer;
import java.nio.file.Path;

import dev.kvserver.server.failure.StorageException;
import dev.kvserver.server.internal.store.storage.Checksums;
import dev.kvserver.server.internal.store.storage.Disk;
import dev.kvserver.server.internal.store.storage.DiskFile;
import dev.kvserver.server.internal.support.metrics.LimitedLogger;
import org.slf4j.Logger;

/**
 * A file of revision timestamps: rows of numbers and a checksum. The file is optional, so
 * failures are only logged. All methods block on the disk.
 */
public final class TimesFile {

	private static final Logger logger = LimitedLogger.getLogger(TimesFile.class);

	private static final int MAX_BYTES = 1 << 20;

	private final Disk disk;

	/** The data directory. */
	private final Path directory;

	private final String name;

	public TimesFile(Disk disk, Path directory, String name) {
		this.disk = disk;
		this.directory = directory;
		this.name = name;
	}

	/** Returns the numbers of all rows; none if the file is missing or damaged. */
	long[] read() {
		Path file = this.directory.resolve(this.name);
		try {
			return this.disk.list(this.directory).contains(file) ? read(file) : new long[0];
		}
		catch (StorageException ex) {
			logger.warn("The times of earlier revisions cannot be read: {}", ex.getMessage());
			return new long[0];
		}
	}

	private long[] read(Path file) {
		ByteBuffer content;
		try (DiskFile open = this.disk.open(file)) {
			content = ByteBuffer.allocate((int) Math.min(open.size(), MAX_BYTES));
			open.read(content, 0);
		}
		int end = content.capacity() - Integer.BYTES;
		if (end % (RevisionTimes.COLUMNS * Long.BYTES) != 0 || content.getInt(end) != Checksums.crc32c(content, end)) {
			throw new StorageException(file + " is damaged", null);
		}
		long[] numbers = new long[end / Long.BYTES];
		content.clear().asLongBuffer().get(numbers);
		return numbers;
	}

	/** Replaces the content of the file. */
	void write(long[] numbers) {
		int end = numbers.length * Long.BYTES;
		ByteBuffer content = ByteBuffer.allocate(end + Integer.BYTES);
		content.asLongBuffer().put(numbers);
		content.putInt(end, Checksums.crc32c(content, end));
		try {
			this.disk.replace(this.directory.resolve(this.name), content);
		}
		catch (StorageException ex) {
			logger.warn("The times of revisions cannot be stored: {}", ex.getMessage());
		}
	}

}
