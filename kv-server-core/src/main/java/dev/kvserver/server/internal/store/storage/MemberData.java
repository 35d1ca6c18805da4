package dev.kvserver.server.internal.store.storage;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;

import dev.kvserver.server.failure.StorageException;
import org.jspecify.annotations.Nullable;

/**
 * The files of a member, as the autopilot sees them from outside. It sets them aside when
 * the member is replaced:
 *
 * <pre>
 *   set-aside/20270101T120000.000Z/  a complete data directory
 *   set-aside/moving/                exists while files are moved, and after a crash
 *   force-done                       names the member whose forced cluster is history
 * </pre>
 *
 * A separate directory of the log gets its own {@code set-aside}, since it can be on
 * another file system. All methods block on the disk.
 */
public final class MemberData {

	/** The directory for the temporary files of backups. */
	public static final String BACKUP_WORK = "backup-work";

	/** What a data directory can contain although it has no member. */
	static final Set<String> KEPT = Set.of("LOCK", "lost+found", "set-aside", "force-done", "force-done.tmp",
			BACKUP_WORK);

	static final Set<String> OF_MEMBER = Set.of("meta", "log", "db", "index", "times", "applied", "snapshot",
			"progress", "restore", "forced");

	/** The files of the log, whose directory can have others, too. */
	private static final Pattern OF_LOG = Pattern.compile("raft|spare\\.tmp|[0-9a-f]{16}-[0-9a-f]{16}\\.log");

	static final DateTimeFormatter NAME = DateTimeFormatter.ofPattern("uuuuMMdd'T'HHmmss.SSS'Z'")
		.withZone(ZoneOffset.UTC);

	private static final Disk DISK = new FileDisk();

	private final Path directory;

	private final @Nullable Path walDirectory;

	/** Takes directories that may not exist; {@code null} for the default of the log. */
	public MemberData(Path directory, @Nullable Path walDirectory) {
		this.directory = directory;
		this.walDirectory = walDirectory;
	}

	/** Returns the ids, {@code null} if they are missing or damaged. */
	public @Nullable MemberIdentity identity() {
		try {
			return MetaFile.read(DISK, this.directory.resolve("meta")).identity();
		}
		catch (StorageException ex) {
			return null;
		}
	}

	/**
	 * Returns what the member has promised, {@code null} if that is missing or damaged.
	 */
	public @Nullable MemberProgress progress() {
		MemberIdentity identity = identity();
		try {
			return (identity != null)
					? new ProgressFiles(DataDirectory.progressPaths(this.directory), identity, List.of(), () -> {
					}).read() : null;
		}
		catch (StorageException ex) {
			return null;
		}
	}

	/** Whether a restore was interrupted. */
	public boolean isRestoring() {
		return DataDirectory.isNew(this.directory) && Files.exists(this.directory.resolve("restore"));
	}

	/** Whether a new cluster was forced, or is being forced, with these files. */
	public boolean wasForced() {
		return Files.exists(this.directory.resolve("forced"));
	}

	/** Whether the request to force a cluster on a member has been dealt with. */
	public boolean isForceDone(String member) {
		Path file = this.directory.resolve("force-done");
		if (!Files.exists(file)) {
			return false;
		}
		try (DiskFile open = DISK.open(file)) {
			ByteBuffer content = ByteBuffer.allocate((int) open.size());
			open.read(content, 0);
			return content.flip().equals(StandardCharsets.UTF_8.encode(member));
		}
	}

	/**
	 * Notes that a request has been dealt with; {@code null} if there is none any more.
	 */
	public void setForceDone(@Nullable String member) {
		Path file = this.directory.resolve("force-done");
		if (member != null) {
			DISK.createDirectories(this.directory);
			DISK.replace(file, StandardCharsets.UTF_8.encode(member));
		}
		else if (Files.exists(file)) {
			DISK.delete(file);
		}
	}

	/** Whether {@link #setAside()} was interrupted, and has to be called again. */
	public boolean isMoving() {
		return Files.exists(moving(this.directory));
	}

	static Path moving(Path root) {
		return root.resolve("set-aside").resolve("moving");
	}

	/**
	 * Moves the files away, so that the directory is new.
	 * @return the directories that have them now, first that of the data
	 * @throws StorageException if a server uses the directory, or the disk fails
	 */
	@SuppressWarnings("try") // the lock is only held
	public List<Path> setAside() {
		String name = NAME.format(Instant.now());
		Path wal = this.walDirectory;
		boolean shared = DataDirectory.logDirectory(this.directory, wal)
			.equals(this.directory.toAbsolutePath().normalize());
		try (Disk.Lock lock = DataDirectory.lock(DISK, this.directory, "data directory")) {
			DISK.createDirectories(moving(this.directory));
			Path ofLog = null;
			if (wal != null && Files.isDirectory(wal) && !shared) {
				ofLog = move(wal, DISK.list(wal).stream().filter(MemberData::isOfLog).toList(), name);
			}
			List<Path> files = DISK.list(this.directory)
				.stream()
				.filter((file) -> OF_MEMBER.contains(name(file).replaceFirst("\\.tmp$", ""))
						|| (shared && isOfLog(file)))
				.toList();
			Path ofData = move(this.directory, files, name);
			return (ofLog != null && Files.exists(ofLog)) ? List.of(ofData, ofLog) : List.of(ofData);
		}
	}

	static boolean isOfLog(Path file) {
		return OF_LOG.matcher(name(file)).matches();
	}

	/** Whether the directory of the log has the entries of a single server. */
	public boolean hasOwnLog() {
		Path log = DataDirectory.logDirectory(this.directory, this.walDirectory);
		return Files.isDirectory(log)
				&& DISK.list(log).stream().anyMatch((file) -> isOfLog(file) && name(file).endsWith(".log"));
	}

	private static String name(Path file) {
		return String.valueOf(file.getFileName());
	}

	private static Path move(Path root, List<Path> files, String name) {
		Path moving = moving(root);
		DISK.createDirectories(moving);
		files.forEach((file) -> DISK.rename(file, moving.resolve(name(file))));
		DISK.syncDirectory(moving);
		DISK.syncDirectory(root);
		Path target = moving.resolveSibling(name);
		DISK.rename(moving, target);
		DISK.syncDirectory(root.resolve("set-aside"));
		return target;
	}

	/** Deletes files that contain nothing of value. A crash leaves them aside. */
	public void discard() {
		setAside().forEach(MemberData::delete);
	}

	private static void delete(Path path) {
		if (Files.isDirectory(path, LinkOption.NOFOLLOW_LINKS)) {
			DISK.list(path).forEach(MemberData::delete);
		}
		DISK.delete(path);
	}

}
