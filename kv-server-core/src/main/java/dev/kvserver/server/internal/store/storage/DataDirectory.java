package dev.kvserver.server.internal.store.storage;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

import dev.kvserver.server.failure.RestoreException;
import dev.kvserver.server.failure.StorageException;
import org.jspecify.annotations.Nullable;

/**
 * The directory with all durable data, used by one server at a time:
 *
 * <pre>
 *   LOCK     held while a server runs; the directory of the log has one as well
 *   meta     format version, cluster id, member id: see {@link MetaFile}
 *   log/     the log, unless another directory is configured
 *   db/      the store
 *   index    checkpoint of the index, for a faster start; may be deleted
 *   times    when the store had which revision, for periodic compaction; may be deleted
 *   applied  when revisions were applied, to show it with the history; may be deleted
 *   progress of a member of a cluster, with a copy in db/: see {@link ProgressFiles}
 *   backup-work/  temporary files of backups; may be deleted
 *   restore  exists while data is being restored, and if that was interrupted
 * </pre>
 *
 * The autopilot adds further files, see {@link MemberData}. The meta file is written
 * last. If it exists, everything else must exist, too, and is lost if it does not. If it
 * does not exist, nothing has been acknowledged.
 */
public final class DataDirectory implements AutoCloseable {

	static final String LOCK = "LOCK";

	private static final String META = "meta";

	private static final String LOG = "log";

	private static final String DATABASE = "db";

	private static final String INDEX = "index";

	private static final String SNAPSHOT = "snapshot";

	private static final String RESTORE = "restore";

	private static final String PROGRESS = "progress";

	/** Created by some file systems in their root directory. */
	private static final String LOST_AND_FOUND = "lost+found";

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
		Path meta = directory.resolve(META);
		List<Path> present = disk.list(directory);
		this.fresh = !present.contains(meta);
		if (this.fresh && !restoring && present.contains(directory.resolve(RESTORE))) {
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
	 * Whether no server has completed its first start with a directory. Blocks on the
	 * disk.
	 * @param directory the directory, which may be missing
	 * @return {@code true} if it has no member yet
	 */
	public static boolean isNew(Path directory) {
		return !Files.exists(directory.resolve(META));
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
		Path logDirectory = logDirectory(absolute, walDirectory);
		Disk.Lock lock = lock(disk, absolute, logDirectory);
		boolean opened = false;
		try {
			if (restoring) {
				beginRestore(disk, absolute, logDirectory);
			}
			DataDirectory result = new DataDirectory(disk, absolute, logDirectory, lock, computed, restoring);
			opened = true;
			return result;
		}
		finally {
			if (!opened) {
				lock.close();
			}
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
		if (present.contains(directory.resolve(ETCD)) && !present.contains(directory.resolve(META))) {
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
			if (MetaFile.isOne(disk, above.resolve(META))) {
				throw new StorageException(
						"The directory of the log %s lies in the data directory %s of another server. Choose another "
							.formatted(logDirectory, above) + "directory of the log for this one",
						null);
			}
		}
	}

	static Disk.Lock lock(Disk disk, Path directory, String name) {
		disk.createDirectories(directory);
		Disk.Lock lock = disk.tryLock(directory.resolve(LOCK));
		if (lock == null) {
			throw new StorageException("The %s %s is in use by another server. Stop that server, or choose another %s "
				.formatted(name, directory, name) + "for this one", null);
		}
		return lock;
	}

	/**
	 * Whether a server has used a directory. Blocks on the disk.
	 * @param directory the directory, which may not exist
	 * @return {@code true} if it has the ids of a server
	 */
	public static boolean isUsed(Path directory) {
		return Files.exists(directory.resolve(META));
	}

	/**
	 * The directory of the log.
	 * @param directory the data directory
	 * @param walDirectory the configured directory, or {@code null} for the default
	 * @return the directory of the log
	 */
	public static Path logDirectory(Path directory, @Nullable Path walDirectory) {
		return (walDirectory != null) ? walDirectory.toAbsolutePath().normalize() : directory.resolve(LOG);
	}

	private static void beginRestore(Disk disk, Path directory, Path logDirectory) {
		disk.createDirectories(logDirectory);
		requireRestorable(disk, directory, logDirectory);
		Path mark = directory.resolve(RESTORE);
		if (disk.list(directory).contains(mark)) {
			deleteFiles(disk, directory.resolve(DATABASE));
			deleteFiles(disk, logDirectory);
			disk.delete(directory.resolve(PROGRESS));
		}
		else {
			disk.create(mark).close();
		}
		disk.syncDirectory(directory);
	}

	private static void deleteFiles(Disk disk, Path directory) {
		disk.createDirectories(directory);
		List<Path> files = disk.list(directory);
		for (int i = 0; i < files.size(); i++) {
			if (!files.get(i).endsWith(LOST_AND_FOUND) && !files.get(i).endsWith(LOCK)) {
				disk.delete(files.get(i));
			}
		}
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
		if (present.contains(absolute.resolve(RESTORE)) && !present.contains(absolute.resolve(META))) {
			return;
		}
		Path logDirectory = logDirectory(absolute, walDirectory);
		requireEmpty(absolute, present, logDirectory);
		if (walDirectory != null || present.contains(logDirectory)) {
			requireEmpty(logDirectory, disk.list(logDirectory), logDirectory);
		}
	}

	private static void requireEmpty(Path directory, List<Path> present, Path logDirectory) {
		for (int i = 0; i < present.size(); i++) {
			Path file = present.get(i);
			if (!MemberData.KEPT.contains(String.valueOf(file.getFileName())) && !file.equals(logDirectory)) {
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
			MetaFile.write(this.disk, this.directory.resolve(META), next, Math.max(this.format, MetaFile.FORMAT));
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
		return this.directory.resolve(DATABASE);
	}

	/**
	 * The directory for snapshots that members of a cluster send to each other. It is on
	 * the same file system as the store, so that files can be linked.
	 * @return the directory, which may be missing
	 */
	public Path snapshotDirectory() {
		return this.directory.resolve(SNAPSHOT);
	}

	/**
	 * The file for a checkpoint of the index, which makes the next start faster.
	 * @return the file, which may be missing
	 */
	public Path indexFile() {
		return this.directory.resolve(INDEX);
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
			this.disk.delete(this.directory.resolve(RESTORE));
			this.disk.syncDirectory(this.directory);
			Path parent = this.directory.getParent();
			if (parent != null) {
				this.disk.syncDirectory(parent);
			}
		}
	}

	private void setFormat(int next) {
		if (this.format != next) {
			MetaFile.write(this.disk, this.directory.resolve(META), this.identity, next);
			this.format = next;
		}
	}

	/**
	 * Returns the progress of a member of a cluster.
	 * @param replacing whether the store is being replaced, which removes the copy in it
	 * @return the files, to be closed
	 */
	public ProgressFiles progress(boolean replacing) {
		List<Path> paths = progressPaths(this.directory);
		int expected = (this.format != MetaFile.MEMBER_FORMAT) ? 0 : replacing ? 1 : paths.size();
		return new ProgressFiles(paths, this.identity, paths.subList(0, expected),
				() -> setFormat(MetaFile.MEMBER_FORMAT));
	}

	static List<Path> progressPaths(Path directory) {
		return List.of(directory.resolve(PROGRESS), directory.resolve(DATABASE).resolve(PROGRESS));
	}

	/**
	 * Whether anything apart from the log shows that a directory belongs to a member of a
	 * cluster. Blocks on the disk.
	 * @param directory the directory, which may not exist
	 */
	public static boolean isOfMember(Path directory) {
		return progressPaths(directory).stream().anyMatch(Files::exists)
				|| MetaFile.isOfMember(new FileDisk(), directory.resolve(META));
	}

	/**
	 * Whether the progress of a member shows an election or restored data. Blocks on the
	 * disk.
	 * @param directory the directory, which may not exist
	 */
	public static boolean hasTerm(Path directory) {
		return ProgressFiles.hasTerm(progressPaths(directory));
	}

	/**
	 * Releases the lock.
	 */
	@Override
	public void close() {
		this.lock.close();
	}

}
