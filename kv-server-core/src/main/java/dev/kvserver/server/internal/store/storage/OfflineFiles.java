package dev.kvserver.server.internal.store.storage;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CancellationException;
import java.util.stream.Stream;

import dev.kvserver.api.internal.FileChecks;
import org.jspecify.annotations.Nullable;

import dev.kvserver.server.failure.StorageException;

/**
 * Read-only access to the files of a stopped server. All methods block on the disk.
 */
public final class OfflineFiles {

	private static final Disk DISK = new FileDisk();

	/** The data directory, or data that was set aside. */
	private final Path directory;

	/** The directory of the log, {@code null} for the default. */
	private final @Nullable Path walDirectory;

	public OfflineFiles(Path directory, @Nullable Path walDirectory) {
		this.directory = directory;
		this.walDirectory = walDirectory;
	}

	public Path directory() {
		return this.directory;
	}

	public @Nullable Path walDirectory() {
		return this.walDirectory;
	}

	/**
	 * Returns the data that was set aside here, keyed by the time when it was set aside.
	 */
	public SortedMap<Instant, OfflineFiles> listSetAside() {
		SortedMap<Instant, OfflineFiles> found = new TreeMap<>();
		for (Path data : list(DataFile.SET_ASIDE.in(this.directory))) {
			try {
				found.put(MemberData.NAME.parse(name(data), Instant::from), new OfflineFiles(data, logOf(data)));
			}
			catch (DateTimeParseException ex) {
				// The files are still being moved, or do not belong to a server.
			}
		}
		return found;
	}

	private @Nullable Path logOf(Path data) {
		Path separate = DataFile.SET_ASIDE.in(logDirectory()).resolve(name(data));
		return FileDisk.isDirectory(separate) ? separate : null;
	}

	public Path logDirectory() {
		return DataLayout.of(this.directory, this.walDirectory).log();
	}

	/** Returns the ids, {@code null} if they are missing or damaged. */
	public @Nullable MemberIdentity identity() {
		return MemberData.identity(DISK, this.directory);
	}

	/** Returns the size of the data and the log. */
	public long sizeBytes() {
		return Stream.concat(dataFiles().stream(), logFiles().stream()).mapToLong(OfflineFiles::sizeBytes).sum();
	}

	private static long sizeBytes(Path path) {
		return FileDisk.isDirectory(path) ? list(path).stream().mapToLong(OfflineFiles::sizeBytes).sum()
				: path.toFile().length();
	}

	/**
	 * Copies the files into an empty directory, with the log in its default place.
	 * @throws StorageException if a server uses them, or the data or the log is missing
	 */
	@SuppressWarnings("try") // the lock is only held
	public void copyTo(Path target) throws IOException {
		if (!DISK.exists(DataFile.META.in(this.directory))) {
			throw new StorageException("it has no file 'meta', so it is damaged, or is not the data of a KV Server",
					null);
		}
		if (logFiles().isEmpty()) {
			throw new StorageException(
					"there is no log in %s. If the log has a directory of its own, name that (etcd: --wal-dir)"
						.formatted(logDirectory()),
					null);
		}
		try (Disk.Lock lock = lock()) {
			copy(dataFiles(), target);
			copy(logFiles(), DataFile.LOG.in(target));
		}
	}

	/** Locks the directory, unless the lock file is missing or read-only. */
	private Disk.Lock lock() {
		Path file = DataFile.LOCK.in(this.directory);
		Disk.Lock lock = Files.isWritable(file) ? DISK.tryLock(file) : () -> {
		};
		if (lock == null) {
			throw new StorageException("a server is using it. Stop that server, or use 'etcdctl snapshot save'", null);
		}
		return lock;
	}

	private static void copy(List<Path> files, Path target) throws IOException {
		Files.createDirectories(target);
		for (Path file : files) {
			if (Thread.currentThread().isInterrupted()) {
				throw new CancellationException();
			}
			if (FileChecks.isDirectory(file)) {
				copy(list(file), target.resolve(name(file)));
			}
			else {
				// The copy of a read-only file has to be writable.
				try (InputStream content = Files.newInputStream(file)) {
					Files.copy(content, target.resolve(name(file)));
				}
			}
		}
	}

	private List<Path> dataFiles() {
		Path log = DataFile.LOG.in(this.directory);
		return list(this.directory).stream().filter((file) -> DataFile.isData(file) && !file.equals(log)).toList();
	}

	private List<Path> logFiles() {
		return list(logDirectory()).stream().filter(DataLayout::isLogFile).toList();
	}

	private static List<Path> list(Path directory) {
		return Files.notExists(directory) ? List.of() : DISK.list(directory);
	}

	private static String name(Path file) {
		return String.valueOf(file.getFileName());
	}

}
