package dev.kvserver.server.internal.store.storage;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;

import org.jspecify.annotations.Nullable;

import dev.kvserver.server.failure.StorageException;

import static java.util.Objects.requireNonNull;

/**
 * Accesses a data directory without opening it: reads its {@link DirectoryState}, records
 * forced clusters, and sets data aside. All methods block on the disk.
 */
public final class MemberData {

	static final DateTimeFormatter NAME = DateTimeFormatter.ofPattern("uuuuMMdd'T'HHmmss.SSS'Z'")
		.withZone(ZoneOffset.UTC);

	private final Disk disk;

	private final DataLayout layout;

	private final Predicate<Path> neverVoted;

	/**
	 * Creates an instance.
	 * @param disk the disk
	 * @param layout the directories, which may not exist
	 * @param neverVoted whether the directory of the consensus is before its first term
	 */
	public MemberData(Disk disk, DataLayout layout, Predicate<Path> neverVoted) {
		this.disk = disk;
		this.layout = layout;
		this.neverVoted = neverVoted;
	}

	public DataLayout layout() {
		return this.layout;
	}

	/** Changes nothing. Damage is only reported when the directory is opened. */
	public DirectoryState read() {
		MemberIdentity identity = identity(this.disk, this.layout.root());
		HistoryFile.Content history = HistoryFile.read(this.disk, this.layout.path(DataFile.HISTORY));
		return new DirectoryState(kind(), identity, (identity != null) ? progress(identity) : null,
				history.position().history(), history.written(), has(DataFile.FORCED), text(DataFile.FORCE_DONE));
	}

	/** Returns the ids, {@code null} if they are missing or damaged. */
	static @Nullable MemberIdentity identity(Disk disk, Path directory) {
		Path meta = DataFile.META.in(directory);
		return disk.exists(meta) ? unlessDamaged(() -> MetaFile.read(disk, meta).identity()) : null;
	}

	/** Returns a member's Raft progress, {@code null} if it is missing or damaged. */
	public @Nullable MemberProgress progress(MemberIdentity identity) {
		return unlessDamaged(() -> ProgressFiles.read(this.disk, this.layout.progress(), identity));
	}

	private DirectoryState.Kind kind() {
		if (!has(DataFile.META) && has(DataFile.RESTORE)) {
			return DirectoryState.Kind.RESTORING;
		}
		Path consensus = this.layout.consensus();
		// Both logs exist if a single server crashed while it was becoming a member.
		if (this.disk.exists(consensus) && !hasOwnLog()) {
			boolean waiting = Boolean.TRUE
				.equals(unlessDamaged(() -> !ProgressFiles.hasTerm(this.disk, this.layout.progress())
						&& this.neverVoted.test(consensus)));
			return waiting ? DirectoryState.Kind.WAITING : DirectoryState.Kind.MEMBER;
		}
		return hasFilesOfMember() ? DirectoryState.Kind.MEMBER
				: has(DataFile.META) ? DirectoryState.Kind.SINGLE : DirectoryState.Kind.EMPTY;
	}

	/** Whether a member of a cluster has written any of its own files. */
	public boolean hasFilesOfMember() {
		return !list(this.layout.consensus()).isEmpty() || this.layout.progress().stream().anyMatch(this.disk::exists)
				|| (has(DataFile.META) && MetaFile.isOfMember(this.disk, this.layout.path(DataFile.META)));
	}

	/** Whether the directory of the log has the entries of a single server. */
	public boolean hasOwnLog() {
		return list(this.layout.log()).stream().anyMatch(DataLayout::isSegment);
	}

	/** Returns the members without which a cluster is forced, {@code null} if none is. */
	public @Nullable Set<Long> forcedWithout() {
		try {
			return has(DataFile.FORCED) ? text(DataFile.FORCED).lines()
				.map((id) -> Long.parseUnsignedLong(id, 16))
				.collect(Collectors.toSet()) : null;
		}
		catch (NumberFormatException ex) {
			throw new StorageException(this.layout.path(DataFile.FORCED) + " is damaged", ex);
		}
	}

	/** Notes that a cluster is being forced without some members. */
	public void beginForce(Set<Long> others) {
		write(DataFile.FORCED, others.stream().map(Long::toHexString).collect(Collectors.joining("\n")));
	}

	/** Notes that no cluster is being forced. */
	public void endForce() {
		write(DataFile.FORCED, null);
	}

	/** Notes which request to force has been dealt with; {@code null} for none. */
	public void setForceDone(@Nullable String member) {
		write(DataFile.FORCE_DONE, member);
	}

	/** Whether {@link #setAside} was interrupted, and has to be called again. */
	public boolean isMoving() {
		return this.disk.exists(DataLayout.moving(this.layout.root()));
	}

	/**
	 * Moves the data away, so that the directory is new. A separate directory of the log
	 * gets its own {@code set-aside}, since it can be on another file system.
	 * @param now names the new place
	 * @return the directories that have the files now, first that of the data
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
				collect(log, DataLayout::isOfLog);
			}
			collect(root, (file) -> DataFile.isData(file) || (log.equals(root) && DataLayout.isOfLog(file)));
			Path ofLog = (separate && this.disk.exists(log)) ? complete(log, name) : null;
			Path ofData = complete(root, name);
			return (ofLog != null) ? List.of(ofData, ofLog) : List.of(ofData);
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

	private boolean has(DataFile file) {
		return this.disk.exists(this.layout.path(file));
	}

	private List<Path> list(Path directory) {
		return this.disk.exists(directory) ? this.disk.list(directory) : List.of();
	}

	private String text(DataFile file) {
		return has(file) ? StandardCharsets.UTF_8.decode(this.disk.read(this.layout.path(file))).toString() : "";
	}

	private void write(DataFile file, @Nullable String text) {
		if (text != null) {
			this.disk.createDirectories(this.layout.root());
			this.disk.replace(this.layout.path(file), StandardCharsets.UTF_8.encode(text));
		}
		else if (has(file)) {
			this.disk.delete(this.layout.path(file));
			this.disk.syncDirectory(this.layout.root());
		}
	}

	private static <T> @Nullable T unlessDamaged(Supplier<@Nullable T> reader) {
		try {
			return reader.get();
		}
		catch (StorageException ex) {
			return null;
		}
	}

}
