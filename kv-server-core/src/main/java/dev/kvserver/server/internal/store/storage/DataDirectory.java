package dev.kvserver.server.internal.store.storage;

import java.nio.file.Path;
import java.util.List;

import dev.kvserver.api.internal.format.Build;
import dev.kvserver.api.internal.format.UnsupportedFormatException;
import dev.kvserver.server.failure.RestoreException;
import dev.kvserver.server.failure.StorageException;
import dev.kvserver.server.internal.shared.failure.DirectoryInUseException;
import org.jspecify.annotations.Nullable;

/**
 * The directory with all durable data, used by one server at a time. {@link DataFile}
 * lists its content. The meta file is written last. If the meta file exists, all other
 * required files must exist too, so a missing file means that data was lost. If the meta
 * file does not exist, no write has been acknowledged.
 */
public final class DataDirectory implements AutoCloseable {

	/** Exists in every data directory of etcd. */
	private static final String ETCD = "member";

	private final Disk disk;

	private final Path directory;

	private final Path logDirectory;

	private final Disk.Lock lock;

	private final Build build;

	private final boolean fresh;

	/** Only changed while synchronized on this instance. */
	private volatile MetaFile.Content meta;

	/** Whether the meta file exists. Guarded by this. */
	private boolean completed;

	private DataDirectory(Disk disk, Path directory, Path logDirectory, Disk.Lock lock, MemberIdentity computed,
			Build build, boolean restoring) {
		this.disk = disk;
		this.directory = directory;
		this.logDirectory = logDirectory;
		this.lock = lock;
		this.build = build;
		Path file = DataFile.META.in(directory);
		List<Path> present = disk.list(directory);
		this.fresh = !present.contains(file);
		if (this.fresh && !restoring && present.contains(DataFile.RESTORE.in(directory))) {
			throw new RestoreException(
					"Restoring data into the data directory %s was interrupted. Restore again, or ".formatted(directory)
							+ "empty the directory",
					null);
		}
		this.meta = this.fresh ? new MetaFile.Content(build.minLevel(), build.version(), false, computed)
				: MetaFile.read(disk, file);
		this.completed = !this.fresh;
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
	 * @param build the build that opens it
	 * @return the directory, to be closed after everything that uses it
	 * @throws StorageException if it is in use, cannot be read or written, or is damaged;
	 * the message says how to continue
	 * @throws UnsupportedFormatException if it needs another release
	 */
	public static DataDirectory open(Disk disk, Path directory, @Nullable Path walDirectory, MemberIdentity computed,
			Build build) {
		return open(disk, directory, walDirectory, computed, build, false);
	}

	/**
	 * Opens and locks the directory to restore data into it. Files of an interrupted
	 * restore are deleted. No server can start with the directory before
	 * {@link #complete()}.
	 * @param disk the disk
	 * @param directory the directory, empty or missing
	 * @param walDirectory the directory of the log, or {@code null} for the default
	 * @param computed the identity of this member
	 * @param build the build that opens it
	 * @return the directory, which is new
	 * @throws RestoreException if one of the directories is not empty
	 * @throws StorageException if it is in use, cannot be read or written
	 */
	public static DataDirectory openToRestore(Disk disk, Path directory, @Nullable Path walDirectory,
			MemberIdentity computed, Build build) {
		return open(disk, directory, walDirectory, computed, build, true);
	}

	/**
	 * Rejects a directory that needs another release. Changes nothing, and takes no lock.
	 */
	public static void requireSupport(Disk disk, Path directory, Build build) {
		MetaFile.requireSupport(disk, DataFile.META.in(directory.toAbsolutePath().normalize()), build);
	}

	/**
	 * Returns the format level of a directory, or 0 if its meta file is missing or
	 * damaged. Takes no lock.
	 */
	public static int level(Disk disk, Path directory) {
		return MetaFile.level(disk, DataFile.META.in(directory));
	}

	private static DataDirectory open(Disk disk, Path directory, @Nullable Path walDirectory, MemberIdentity computed,
			Build build, boolean restoring) {
		Path absolute = directory.toAbsolutePath().normalize();
		Path logDirectory = DataLayout.of(absolute, walDirectory).log();
		Disk.Lock lock = lock(disk, absolute, logDirectory);
		try {
			requireSupport(disk, absolute, build);
			if (restoring) {
				beginRestore(disk, absolute, logDirectory);
			}
			return new DataDirectory(disk, absolute, logDirectory, lock, computed, build, restoring);
		}
		catch (Throwable ex) {
			lock.close();
			throw ex;
		}
	}

	/**
	 * Locks the data directory and the log directory. The log directory needs its own
	 * lock, since another server might be configured to use it.
	 */
	private static Disk.Lock lock(Disk disk, Path directory, Path logDirectory) {
		Disk.Lock lock = lock(disk, directory, "data directory");
		try {
			requireNotOfEtcd(disk, directory);
			if (logDirectory.equals(directory)) {
				return lock;
			}
			requireOwn(disk, directory, logDirectory);
			Disk.Lock logLock = lock(disk, logDirectory, "directory of the log");
			return () -> {
				logLock.close();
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
			Path member = directory.resolve(ETCD);
			if (disk.list(member).contains(DataFile.META.in(member))) {
				throw new StorageException(
						"The data directory %s was created by this server's command 'etcd'. ".formatted(directory)
								+ "To use its data, name the directory " + member,
						null);
			}
			throw new StorageException("The data directory %s belongs to etcd, and this server cannot read its files. "
				.formatted(directory)
					+ "Choose another data directory, into which %s can be restored"
						.formatted(directory.resolve(ETCD).resolve("snap").resolve("db")),
					null);
		}
	}

	/**
	 * Rejects a log directory inside another server's data directory, even if that server
	 * is not running.
	 */
	private static void requireOwn(Disk disk, Path directory, Path logDirectory) {
		if (logDirectory.startsWith(directory)) {
			return;
		}
		for (Path above = logDirectory; above != null; above = above.getParent()) {
			if (MetaFile.isMetaFile(disk, DataFile.META.in(above))) {
				throw new StorageException(
						"The directory of the log %s lies in the data directory %s of another server. Choose another "
							.formatted(logDirectory, above) + "directory of the log for this one",
						null);
			}
		}
	}

	static Disk.Lock lock(Disk disk, Path directory, String name) {
		CopyDirectory.requireOutside(disk, directory, name);
		disk.createDirectories(directory);
		Disk.Lock lock = disk.tryLock(DataFile.LOCK.in(directory));
		if (lock == null) {
			throw new DirectoryInUseException(
					"The %s %s is in use by another server. Stop that server, or choose another %s ".formatted(name,
							directory, name) + "for this one",
					null);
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
		return this.meta.identity();
	}

	/**
	 * Changes the identity of a member that has not taken part in a cluster yet. Blocks
	 * on the disk.
	 */
	public synchronized void identify(MemberIdentity next) {
		update(new MetaFile.Content(this.meta.level(), this.meta.writer(), this.meta.raft(), next));
	}

	/**
	 * Whether no server had completed its first startup in this directory when it was
	 * opened.
	 * @return {@code true} unless {@link #complete()} was called before the directory was
	 * opened, possibly by another process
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
	 * The file for a checkpoint of the index, which makes the next startup faster.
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
	 * Durably records that the log and the store have been created. Must be called after
	 * creating both, and before anything is written or acknowledged.
	 */
	public synchronized void complete() {
		if (!this.completed) {
			MetaFile.write(this.disk, DataFile.META.in(this.directory), this.meta);
			this.completed = true;
			this.disk.delete(DataFile.RESTORE.in(this.directory));
			this.disk.syncDirectory(this.directory);
			Path parent = this.directory.getParent();
			if (parent != null) {
				this.disk.syncDirectory(parent);
			}
		}
	}

	/**
	 * Durably records that files in this directory may now use the given format level.
	 * Any thread.
	 */
	public synchronized void raiseLevel(int level) {
		if (level > this.meta.level()) {
			update(new MetaFile.Content(level, this.build.version(), this.meta.raft(), identity()));
		}
	}

	public synchronized void raftCreated() {
		update(new MetaFile.Content(this.meta.level(), this.meta.writer(), true, identity()));
	}

	private void update(MetaFile.Content next) {
		if (this.completed && !next.equals(this.meta)) {
			MetaFile.write(this.disk, DataFile.META.in(this.directory), next);
		}
		this.meta = next;
	}

	/** Whether a cluster member has completed its first startup in this directory. */
	public boolean isRaftCreated() {
		return this.meta.raft();
	}

	/**
	 * Releases the lock.
	 */
	@Override
	public void close() {
		this.lock.close();
	}

}
