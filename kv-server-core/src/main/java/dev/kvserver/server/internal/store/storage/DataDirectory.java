package dev.kvserver.server.internal.store.storage;

import java.nio.file.Path;
import java.util.List;

import org.jspecify.annotations.Nullable;

import dev.kvserver.server.failure.RestoreException;
import dev.kvserver.server.failure.StorageException;

/**
 * The directory with all durable data, used by one server at a time. {@link DataFile}
 * lists its content. The meta file is written last. If it exists, everything else must
 * exist, too, and is lost if it does not. If it does not exist, nothing has been
 * acknowledged.
 */
public final class DataDirectory implements AutoCloseable {

	/** Exists in every data directory of etcd. */
	private static final String ETCD = "member";

	private final Disk disk;

	private final Path directory;

	private final Path logDirectory;

	private final Disk.Lock lock;

	private MemberIdentity identity;

	private final boolean fresh;

	/** The format in the meta file, 0 if that does not exist. */
	private int format;

	private DataDirectory(Disk disk, Path directory, Path logDirectory, Disk.Lock lock, MemberIdentity computed,
			boolean restoring) {
		this.disk = disk;
		this.directory = directory;
		this.logDirectory = logDirectory;
		this.lock = lock;
		Path meta = DataFile.META.in(directory);
		List<Path> present = disk.list(directory);
		this.fresh = !present.contains(meta);
		if (this.fresh && !restoring && present.contains(DataFile.RESTORE.in(directory))) {
			throw new RestoreException(
					"Restoring data into the data directory %s was interrupted. Restore again, or ".formatted(directory)
							+ "empty the directory",
					null);
		}
		MetaFile.Content content = this.fresh ? new MetaFile.Content(0, computed) : MetaFile.read(disk, meta);
		this.identity = content.identity();
		this.format = content.format();
		disk.createDirectories(logDirectory);
		disk.createDirectories(databaseDirectory());
	}

	/**
	 * Opens and locks the directory, creating it if it is missing. Blocks on the disk.
	 * @param disk the disk
	 * @param directory the directory
	 * @param walDirectory the directory of the log, or {@code null} for the default
	 * @param computed the identity of this member if the directory is new; otherwise the
	 * stored one is used
	 * @return the directory, to be closed after everything that uses it
	 * @throws StorageException if it is in use, cannot be read or written, was written by
	 * a newer version, or is damaged; the message says how to continue
	 */
	public static DataDirectory open(Disk disk, Path directory, @Nullable Path walDirectory, MemberIdentity computed) {
		return open(disk, directory, walDirectory, computed, false);
	}

	/**
	 * Opens and locks the directory to restore data into it. Files of an interrupted
	 * restore are deleted. No server can start with the directory before
	 * {@link #complete()}.
	 * @param disk the disk
	 * @param directory the directory, empty or missing
	 * @param walDirectory the directory of the log, or {@code null} for the default
	 * @param computed the identity of this member
	 * @return the directory, which is new
	 * @throws RestoreException if one of the directories is not empty
	 * @throws StorageException if it is in use, cannot be read or written
	 */
	public static DataDirectory openToRestore(Disk disk, Path directory, @Nullable Path walDirectory,
			MemberIdentity computed) {
		return open(disk, directory, walDirectory, computed, true);
	}

	private static DataDirectory open(Disk disk, Path directory, @Nullable Path walDirectory, MemberIdentity computed,
			boolean restoring) {
		Path absolute = directory.toAbsolutePath().normalize();
		Path logDirectory = DataLayout.of(absolute, walDirectory).log();
		Disk.Lock lock = lock(disk, absolute, logDirectory);
		try {
			if (restoring) {
				beginRestore(disk, absolute, logDirectory);
			}
			return new DataDirectory(disk, absolute, logDirectory, lock, computed, restoring);
		}
		catch (Throwable ex) {
			lock.close();
			throw ex;
		}
	}

	/**
	 * Also locks the directory of the log, since another server might be configured to
	 * use it.
	 */
	private static Disk.Lock lock(Disk disk, Path directory, Path logDirectory) {
		Disk.Lock lock = lock(disk, directory, "data directory");
		try {
			requireNotOfEtcd(disk, directory);
			if (logDirectory.equals(directory)) {
				return lock;
			}
			requireOwn(disk, directory, logDirectory);
			Disk.Lock ofLog = lock(disk, logDirectory, "directory of the log");
			return () -> {
				ofLog.close();
				lock.close();
			};
		}
		catch (StorageException ex) {
			lock.close();
			throw ex;
		}
	}

	private static void requireNotOfEtcd(Disk disk, Path directory) {
		List<Path> present = disk.list(directory);
		if (present.contains(directory.resolve(ETCD)) && !present.contains(DataFile.META.in(directory))) {
			throw new StorageException("The data directory %s belongs to etcd, and this server cannot read its files. "
				.formatted(directory)
					+ "Choose another data directory, into which %s can be restored"
						.formatted(directory.resolve(ETCD).resolve("snap").resolve("db")),
					null);
		}
	}

	/**
	 * The data directory of a server must not be used by others, even if the server is
	 * not running.
	 */
	private static void requireOwn(Disk disk, Path directory, Path logDirectory) {
		if (logDirectory.startsWith(directory)) {
			return;
		}
		for (Path above = logDirectory; above != null; above = above.getParent()) {
			if (MetaFile.isOne(disk, DataFile.META.in(above))) {
				throw new StorageException(
						"The directory of the log %s lies in the data directory %s of another server. Choose another "
							.formatted(logDirectory, above) + "directory of the log for this one",
						null);
			}
		}
	}

	static Disk.Lock lock(Disk disk, Path directory, String name) {
		disk.createDirectories(directory);
		Disk.Lock lock = disk.tryLock(DataFile.LOCK.in(directory));
		if (lock == null) {
			throw new StorageException("The %s %s is in use by another server. Stop that server, or choose another %s "
				.formatted(name, directory, name) + "for this one", null);
		}
		return lock;
	}

	private static void beginRestore(Disk disk, Path directory, Path logDirectory) {
		disk.createDirectories(logDirectory);
		requireRestorable(disk, directory, logDirectory);
		Path mark = DataFile.RESTORE.in(directory);
		if (disk.list(directory).contains(mark)) {
			deleteFiles(disk, DataFile.DATABASE.in(directory));
			deleteFiles(disk, logDirectory);
			disk.delete(DataFile.PROGRESS.in(directory));
		}
		else {
			disk.create(mark).close();
		}
		disk.syncDirectory(directory);
	}

	private static void deleteFiles(Disk disk, Path directory) {
		disk.createDirectories(directory);
		disk.list(directory).stream().filter((file) -> !DataFile.outlivesData(file)).forEach(disk::delete);
	}

	/**
	 * Checks that data can be restored into a directory: it must be empty, or contain an
	 * interrupted restore. Changes nothing.
	 * @param disk the disk
	 * @param directory an existing directory
	 * @param walDirectory the existing directory of the log, or {@code null} for the
	 * default
	 * @throws RestoreException if one of the directories is not empty
	 */
	public static void requireRestorable(Disk disk, Path directory, @Nullable Path walDirectory) {
		Path absolute = directory.toAbsolutePath().normalize();
		List<Path> present = disk.list(absolute);
		if (present.contains(DataFile.RESTORE.in(absolute)) && !present.contains(DataFile.META.in(absolute))) {
			return;
		}
		Path logDirectory = DataLayout.of(absolute, walDirectory).log();
		requireEmpty(absolute, present, logDirectory);
		if (walDirectory != null || present.contains(logDirectory)) {
			requireEmpty(logDirectory, disk.list(logDirectory), logDirectory);
		}
	}

	private static void requireEmpty(Path directory, List<Path> present, Path logDirectory) {
		for (Path file : present) {
			if (!DataFile.outlivesData(file) && !file.equals(logDirectory)) {
				throw new RestoreException(
						"The directory %s is not empty: it contains %s. Data can only be restored into an empty "
							.formatted(directory, file.getFileName())
								+ "directory. To use the existing data, start without restoring",
						null);
			}
		}
	}

	/**
	 * The identity of this member.
	 * @return the stored identity, or the computed one if the directory was new
	 */
	public MemberIdentity identity() {
		return this.identity;
	}

	/**
	 * Changes the identity of a member that has not taken part in a cluster yet. Blocks
	 * on the disk.
	 */
	public void identify(MemberIdentity next) {
		if (!next.equals(this.identity)) {
			MetaFile.write(this.disk, DataFile.META.in(this.directory), next, Math.max(this.format, MetaFile.FORMAT));
			this.identity = next;
		}
	}

	/**
	 * Whether no server has completed its first start here.
	 * @return {@code true} until {@link #complete()} has been called, possibly by another
	 * process
	 */
	public boolean isFresh() {
		return this.fresh;
	}

	/**
	 * The directory of the log.
	 * @return an existing directory
	 */
	public Path logDirectory() {
		return this.logDirectory;
	}

	/**
	 * The directory of the store.
	 * @return an existing directory
	 */
	public Path databaseDirectory() {
		return DataFile.DATABASE.in(this.directory);
	}

	/**
	 * The directory for snapshots that members of a cluster send to each other. It is on
	 * the same file system as the store, so that files can be linked.
	 * @return the directory, which may be missing
	 */
	public Path snapshotDirectory() {
		return DataFile.SNAPSHOT.in(this.directory);
	}

	/**
	 * The file for a checkpoint of the index, which makes the next start faster.
	 * @return the file, which may be missing
	 */
	public Path indexFile() {
		return DataFile.INDEX.in(this.directory);
	}

	/**
	 * Returns a check of the free space for data and log.
	 * @return the check, which can also be used after {@link #close()}
	 */
	public FreeSpace freeSpace() {
		return new FreeSpace(this.disk, List.of(this.directory, this.logDirectory));
	}

	/**
	 * Records durably that log and store have been created, and the format of later
	 * writes. Must be called after that and before anything is written or acknowledged.
	 */
	public void complete() {
		if (this.format < MetaFile.FORMAT) {
			setFormat(MetaFile.FORMAT);
			this.disk.delete(DataFile.RESTORE.in(this.directory));
			this.disk.syncDirectory(this.directory);
			Path parent = this.directory.getParent();
			if (parent != null) {
				this.disk.syncDirectory(parent);
			}
		}
	}

	private void setFormat(int next) {
		if (this.format != next) {
			MetaFile.write(this.disk, DataFile.META.in(this.directory), this.identity, next);
			this.format = next;
		}
	}

	/**
	 * Returns the progress of a member of a cluster.
	 * @param replacing whether the store is being replaced, which removes the copy in it
	 * @return the files, to be closed
	 */
	public ProgressFiles progress(boolean replacing) {
		List<Path> paths = new DataLayout(this.directory, this.logDirectory).progress();
		int expected = (this.format != MetaFile.MEMBER_FORMAT) ? 0 : replacing ? 1 : paths.size();
		return new ProgressFiles(paths, this.identity, paths.subList(0, expected),
				() -> setFormat(MetaFile.MEMBER_FORMAT));
	}

	/**
	 * Releases the lock.
	 */
	@Override
	public void close() {
		this.lock.close();
	}

}
