package dev.kvserver.server.internal.store.storage;

import java.nio.file.Path;
import java.util.List;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import dev.kvserver.server.failure.StorageException;
import dev.kvserver.server.internal.shared.failure.DatabaseStoreException;
import dev.kvserver.server.internal.shared.failure.MissingLibraryException;

/**
 * The directory in which a server keeps a disposable copy of a store whose log is
 * elsewhere. Nothing in the directory is read after a restart, so no file has to be
 * durable, and a crash at any point does no harm.
 * <p>
 * The lock file is created first, only in an empty directory, and is never deleted. Its
 * presence therefore proves that the single subdirectory next to it was created by this
 * class. Used by one thread at a time; all methods block on the disk.
 */
public final class CopyDirectory implements AutoCloseable {

	/** The property and the flag that configure the directory, for error messages. */
	public static final String SETTING = "'kv.server.store.jdbc.copy-dir' (the command: --database-copy-dir)";

	private static final Logger logger = LoggerFactory.getLogger(CopyDirectory.class);

	private static final String LOCK = "disposable-copy.lock";

	private static final String FILES = "disposable-copy";

	private final Disk disk;

	private final Path files;

	private final Disk.Lock lock;

	private CopyDirectory(Disk disk, Path files, Disk.Lock lock) {
		this.disk = disk;
		this.files = files;
		this.lock = lock;
	}

	/**
	 * Locks a directory, which is created if it is missing.
	 * @throws StorageException if RocksDB is missing, or if the directory has other
	 * files, is in use or cannot be written
	 */
	public static CopyDirectory open(Disk disk, Path directory) {
		MissingLibraryException.requireRocksDb(SETTING);
		Path absolute = directory.toAbsolutePath();
		try {
			return new CopyDirectory(disk, absolute.resolve(FILES), lock(disk, absolute));
		}
		catch (StorageException ex) {
			throw new DatabaseStoreException("""
					The directory %s cannot take the copy of the store: %s. Set %s to an empty, writable directory \
					that only this instance uses""".formatted(absolute, ex.getMessage(), SETTING), null);
		}
	}

	private static Disk.Lock lock(Disk disk, Path directory) {
		disk.createDirectories(directory);
		List<Path> present = disk.list(directory);
		boolean marked = present.contains(directory.resolve(LOCK));
		for (Path file : present) {
			boolean own = marked && (file.endsWith(LOCK) || file.endsWith(FILES));
			if (!own && !file.equals(DataFile.LOST_AND_FOUND.in(directory))) {
				throw new StorageException("it contains '" + file.getFileName() + "', which is no part of a copy",
						null);
			}
		}
		Disk.Lock lock = disk.tryLock(directory.resolve(LOCK));
		if (lock == null) {
			throw new StorageException("it is in use by another server", null);
		}
		return lock;
	}

	/**
	 * Rejects a directory for durable data if it is a copy directory or lies inside one.
	 */
	static void requireOutside(Disk disk, Path directory, String name) {
		for (Path above = directory; above != null; above = above.getParent()) {
			if (disk.exists(above.resolve(LOCK))) {
				throw new StorageException("""
						The %s cannot be %s, since %s is for the disposable copy of a store in a database. Choose \
						another directory. To move the data out of the database, save a snapshot and restore it\
						""".formatted(name, directory, above), null);
			}
		}
	}

	/**
	 * Deletes the previous copy, whose storage must be closed, and starts a new copy.
	 * @param blockCacheBytes the size of RocksDB's block cache
	 * @return an empty storage, to be closed before this directory
	 */
	public Storage newStorage(long blockCacheBytes) {
		this.disk.deleteTree(this.files);
		this.disk.createDirectories(this.files);
		return RocksStorage.open(this.files, RocksOptions.DEFAULTS.withBlockCacheBytes(blockCacheBytes));
	}

	/** Deletes the copy, and releases the lock. */
	@Override
	public void close() {
		try {
			this.disk.deleteTree(this.files);
		}
		catch (StorageException ex) {
			logger.warn("The copy of the store stays until the next start: {}", ex.getMessage());
		}
		finally {
			this.lock.close();
		}
	}

}
