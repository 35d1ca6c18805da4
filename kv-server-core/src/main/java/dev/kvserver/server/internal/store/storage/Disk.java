package dev.kvserver.server.internal.store.storage;

import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;

import dev.kvserver.server.failure.StorageException;
import org.jspecify.annotations.Nullable;

/**
 * The file operations of the log and the data directory. Tests replace it to simulate
 * crashes, torn writes, errors and a full disk at every single call.
 * <p>
 * Written data is readable immediately, and durable after {@link DiskFile#force()}. The
 * creation, renaming and deletion of files is durable after {@link #syncDirectory}.
 * Thread-safe; all methods block. Failures are {@link StorageException}s with the file in
 * their message.
 */
public interface Disk {

	/**
	 * Opens a file for reading and writing.
	 * @param file an existing file
	 * @return the open file
	 */
	DiskFile open(Path file);

	/**
	 * Creates an empty file that only its owner may read, and opens it.
	 * @param file a file that does not exist, in a directory that does
	 * @return the open file
	 */
	DiskFile create(Path file);

	/**
	 * Creates a directory that only its owner may read, and its parents. An existing one
	 * is left as it is.
	 */
	void createDirectories(Path directory);

	/**
	 * Lists the files and directories in a directory.
	 * @param directory an existing directory
	 * @return their paths, ordered by name
	 */
	List<Path> list(Path directory);

	/**
	 * Whether there is a file or a directory.
	 * @param path its absolute path
	 * @return {@code false} if it is missing
	 * @throws StorageException if that cannot be determined
	 */
	boolean exists(Path path);

	/**
	 * Reads a small file.
	 * @param file an existing file
	 * @return its content
	 */
	default ByteBuffer read(Path file) {
		try (DiskFile open = open(file)) {
			ByteBuffer content = ByteBuffer.allocate((int) open.size());
			open.read(content, 0);
			return content.flip();
		}
	}

	/**
	 * Renames a file atomically, replacing an existing one.
	 * @param from the existing file
	 * @param to its new name, in the same directory
	 */
	void rename(Path from, Path to);

	/** Deletes a file if it exists. */
	void delete(Path file);

	/**
	 * Deletes a directory with all that it contains. Links are not followed.
	 * @param directory the directory, which may be missing
	 */
	void deleteTree(Path directory);

	/** Makes the list of files in a directory durable. */
	void syncDirectory(Path directory);

	/**
	 * Replaces the content of a file atomically and durably, or creates the file.
	 * @param file the file, in an existing directory
	 * @param content the new content
	 */
	default void replace(Path file, ByteBuffer content) {
		Path next = file.resolveSibling(file.getFileName() + ".tmp");
		delete(next);
		try (DiskFile open = create(next)) {
			open.write(content, 0);
			open.force();
		}
		rename(next, file);
		syncDirectory(file.resolveSibling(".").normalize());
	}

	/**
	 * The free space.
	 * @param directory an existing directory
	 * @return bytes; {@code Long.MAX_VALUE} if unknown
	 */
	long usableBytes(Path directory);

	/**
	 * Takes an exclusive lock, which is released at the latest when the process ends.
	 * @param file the file to lock, which is created if missing
	 * @return the lock, or {@code null} if it is already held
	 */
	@Nullable Lock tryLock(Path file);

	/**
	 * Returns a variant of this disk for files that must be durable even if syncing is
	 * disabled for other files.
	 * @return a disk that does not ignore syncs
	 */
	default Disk synced() {
		return this;
	}

	/** A held lock. */
	interface Lock extends AutoCloseable {

		@Override
		void close();

	}

}
