package dev.kvserver.server.internal.store.storage;

import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;

import org.jspecify.annotations.Nullable;

import dev.kvserver.server.failure.StorageException;

import static java.util.Objects.requireNonNull;

/**
 * Accesses a data directory without opening it: determines what kind of server it belongs
 * to, and sets data aside. All methods block on the disk.
 */
public class MemberData {

	static final DateTimeFormatter NAME = DateTimeFormatter.ofPattern("uuuuMMdd'T'HHmmss.SSS'Z'")
		.withZone(ZoneOffset.UTC);

	private final Disk disk;

	/** The directories, which may not exist. */
	private final DataLayout layout;

	/** Whether the cluster member has not yet entered its first term. */
	private final BooleanSupplier neverVoted;

	public MemberData(Disk disk, DataLayout layout, BooleanSupplier neverVoted) {
		this.disk = disk;
		this.layout = layout;
		this.neverVoted = neverVoted;
	}

	public Disk disk() {
		return this.disk;
	}

	public DataLayout layout() {
		return this.layout;
	}

	/** Returns the ids, {@code null} if they are missing or damaged. */
	protected static @Nullable MemberIdentity identity(Disk disk, Path directory) {
		Path meta = DataFile.META.in(directory);
		return disk.exists(meta) ? unlessDamaged(() -> MetaFile.read(disk, meta).identity()) : null;
	}

	/**
	 * Determines whose data the directory contains, without changing it. Damage is only
	 * reported when the directory is opened.
	 */
	public Kind kind() {
		if (!has(DataFile.META) && has(DataFile.RESTORE)) {
			return Kind.RESTORING;
		}
		// Both logs exist if a single server crashed while it was becoming a member.
		if (this.disk.exists(this.layout.consensus()) && !hasOwnLog()) {
			boolean waiting = Boolean.TRUE.equals(unlessDamaged(this.neverVoted::getAsBoolean));
			return waiting ? Kind.WAITING : Kind.MEMBER;
		}
		if (hasFilesOfMember()) {
			return Kind.MEMBER;
		}
		return has(DataFile.META) ? Kind.SINGLE : Kind.EMPTY;
	}

	/** Whether a member of a cluster has written any of its own files. */
	public boolean hasFilesOfMember() {
		return !list(this.layout.consensus()).isEmpty() || this.layout.progress().stream().anyMatch(this.disk::exists)
				|| (has(DataFile.META) && MetaFile.belongsToMember(this.disk, this.layout.path(DataFile.META)));
	}

	/** Whether the directory of the log has the entries of a single server. */
	public boolean hasOwnLog() {
		return list(this.layout.log()).stream().anyMatch(DataLayout::isSegment);
	}

	/** Whether {@link #setAside} was interrupted, and has to be called again. */
	public boolean isMoving() {
		return this.disk.exists(DataLayout.moving(this.layout.root()));
	}

	/**
	 * Moves the data away, so that the next startup treats the directory as new. A
	 * separate log directory gets its own {@code set-aside}, since it can be on another
	 * file system.
	 * @param now the timestamp that is used as the name of the target directories
	 * @return the directories that now contain the files: first the data, then the log if
	 * it is separate
	 * @throws StorageException if a server uses the directory, or the disk fails
	 */
	@SuppressWarnings("try") // the lock is only held
	public List<Path> setAside(Instant now) {
		Path root = this.layout.root();
		Path log = this.layout.log();
		try (Disk.Lock lock = DataDirectory.lock(this.disk, root, "data directory")) {
			Instant unused = now;
			while (this.disk.exists(DataLayout.moving(root).resolveSibling(NAME.format(unused)))) {
				unused = unused.plusMillis(1);
			}
			String name = NAME.format(unused);
			this.disk.createDirectories(DataLayout.moving(root));
			boolean separate = !log.equals(root) && !log.equals(DataFile.LOG.in(root)) && this.disk.exists(log);
			if (separate) {
				collect(log, DataLayout::isLogFile);
			}
			collect(root, (file) -> DataFile.isData(file) || (log.equals(root) && DataLayout.isLogFile(file)));
			Path logTarget = (separate && this.disk.exists(log)) ? complete(log, name) : null;
			Path dataTarget = complete(root, name);
			return (logTarget != null) ? List.of(dataTarget, logTarget) : List.of(dataTarget);
		}
	}

	private void collect(Path directory, Predicate<Path> moved) {
		Path moving = DataLayout.moving(directory);
		this.disk.createDirectories(moving);
		list(directory).stream()
			.filter(moved)
			.forEach((file) -> this.disk.rename(file, moving.resolve(directory.relativize(file))));
		this.disk.syncDirectory(moving);
		this.disk.syncDirectory(directory);
	}

	private Path complete(Path directory, String name) {
		Path moving = DataLayout.moving(directory);
		Path target = moving.resolveSibling(name);
		this.disk.rename(moving, target);
		this.disk.syncDirectory(DataFile.SET_ASIDE.in(directory));
		return target;
	}

	/** Deletes unneeded data. After a crash, it may remain in {@code set-aside}. */
	public void discard(Instant now) {
		for (Path place : setAside(now)) {
			this.disk.deleteTree(place);
			Path parent = requireNonNull(place.getParent());
			if (list(parent).isEmpty()) {
				this.disk.deleteTree(parent);
			}
		}
	}

	protected final boolean has(DataFile file) {
		return this.disk.exists(this.layout.path(file));
	}

	private List<Path> list(Path directory) {
		return this.disk.exists(directory) ? this.disk.list(directory) : List.of();
	}

	protected static <T> @Nullable T unlessDamaged(Supplier<@Nullable T> reader) {
		try {
			return reader.get();
		}
		catch (StorageException ex) {
			return null;
		}
	}

	/** Whose data a directory has. */
	public enum Kind {

		/** No server has completed its first startup in the directory. */
		EMPTY,

		/** A restore was interrupted. */
		RESTORING,

		/** A member is waiting for a new cluster to form, and has never voted. */
		WAITING,

		/** A single server has used it. */
		SINGLE,

		/** A member of a cluster has used it. */
		MEMBER

	}

}
