package dev.kvserver.raft.internal.files;

import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

import dev.kvserver.raft.internal.files.MemberProgress.LogIdentity;
import dev.kvserver.server.failure.StorageException;
import dev.kvserver.server.internal.store.storage.Checksums;
import dev.kvserver.server.internal.store.storage.CorruptionErrors;
import dev.kvserver.server.internal.store.storage.DataDirectory;
import dev.kvserver.server.internal.store.storage.DataLayout;
import dev.kvserver.server.internal.store.storage.Disk;
import dev.kvserver.server.internal.store.storage.DiskFile;
import dev.kvserver.server.internal.store.storage.FileDisk;
import dev.kvserver.server.internal.store.storage.MemberIdentity;
import org.jspecify.annotations.Nullable;

/**
 * The copies of the {@link MemberProgress} of a member. They are kept apart from the log
 * and the vote, and one copy is in the store's directory. So they reveal whether a part
 * of the data directory was lost, is older than the rest, or belongs to another member.
 * <p>
 * A copy is written after the log or the vote was synced, and is usually not synced
 * itself. After a power failure it can therefore be behind them, but never ahead. It fits
 * into a sector, which disks write completely or not at all.
 * <p>
 * Used by one thread at a time. All methods block on the disk.
 */
public final class ProgressFiles implements AutoCloseable {

	private static final Disk DISK = new FileDisk();

	private static final int CHECKED_BYTES = 11 * Long.BYTES;

	private static final int BYTES = CHECKED_BYTES + Integer.BYTES;

	private final List<Path> paths;

	private final MemberIdentity identity;

	private final List<Path> expected;

	private final Runnable onBegin;

	private final List<DiskFile> files = new ArrayList<>();

	/**
	 * Creates an instance, without opening the files.
	 * @param paths the copies, in existing directories
	 * @param identity the ids of the member
	 * @param expected the copies that must exist; none if the member has not completed
	 * its first start
	 * @param onBegin records that the first start is complete
	 */
	public ProgressFiles(List<Path> paths, MemberIdentity identity, List<Path> expected, Runnable onBegin) {
		this.paths = paths;
		this.identity = identity;
		this.expected = expected;
		this.onBegin = onBegin;
	}

	/**
	 * Returns the files of an open directory.
	 * @param replacing whether the store is being replaced, which removes the copy in it
	 */
	public static ProgressFiles of(DataDirectory directory, DataLayout layout, boolean replacing) {
		List<Path> paths = layout.progress();
		int kept = replacing ? 1 : paths.size();
		int expected = directory.isRaftCreated() ? kept : 0;
		return new ProgressFiles(paths, directory.identity(), paths.subList(0, expected), directory::raftCreated);
	}

	/** Whether one of the copies shows that its member has had a term. */
	public static boolean hasTerm(Disk disk, List<Path> paths) {
		return paths.stream().filter(disk::exists).anyMatch((path) -> read(disk, path).progress.term() > 0);
	}

	/**
	 * Checks that no file was lost since the first start of the member.
	 * @param other a further file that is created at the first start
	 * @throws StorageException if it or a copy is missing
	 */
	public void requireComplete(Path other) {
		this.expected.forEach(ProgressFiles::requireFile);
		if (!this.expected.isEmpty()) {
			requireFile(other);
		}
	}

	private static void requireFile(Path path) {
		if (!DISK.exists(path)) {
			throw CorruptionErrors.ofMember(path + " is missing, so this member has lost a part of its data");
		}
	}

	/**
	 * Reads the copies that exist.
	 * @return the latest progress of all of them, {@code null} if there is none
	 * @throws StorageException if one is damaged or belongs to another member
	 */
	public @Nullable MemberProgress read() {
		return read(DISK, this.paths, this.identity);
	}

	public static @Nullable MemberProgress read(Disk disk, List<Path> paths, MemberIdentity identity) {
		MemberProgress merged = null;
		for (Path path : paths.stream().filter(disk::exists).toList()) {
			Copy copy = read(disk, path);
			// The ids of a member can change until its first election.
			if (copy.progress.term() > 0 && !copy.identity.equals(identity)) {
				throw CorruptionErrors.ofMember(
						"%s belongs to %s, but the data directory to %s".formatted(path, copy.identity, identity));
			}
			if (merged != null && merged.owner() != copy.progress.owner()) {
				throw CorruptionErrors
					.ofMember("%s and %s come from different data directories".formatted(paths.get(0), path));
			}
			merged = (merged != null) ? merged.merge(copy.progress) : copy.progress;
		}
		return merged;
	}

	private static Copy read(Disk disk, Path path) {
		ByteBuffer in = ByteBuffer.allocate(BYTES);
		try (DiskFile file = disk.open(path)) {
			if (file.size() != BYTES || file.read(in, 0) != BYTES
					|| in.getInt(CHECKED_BYTES) != Checksums.crc32c(in, CHECKED_BYTES)) {
				throw CorruptionErrors.ofMember(path + " is damaged: its checksum is wrong");
			}
		}
		in.flip();
		return new Copy(new MemberIdentity(in.getLong(), in.getLong()),
				new MemberProgress(in.getLong(), new LogIdentity(in.getLong(), in.getLong(), in.getLong() != 0),
						in.getLong(), in.getLong(), in.getLong(), in.getLong(), in.getLong()));
	}

	public static ByteBuffer encode(MemberIdentity identity, MemberProgress progress) {
		LogIdentity history = progress.history();
		ByteBuffer out = ByteBuffer.allocate(BYTES)
			.putLong(identity.clusterId())
			.putLong(identity.memberId())
			.putLong(progress.owner())
			.putLong(history.origin())
			.putLong(history.id())
			.putLong(history.confirmed() ? 1 : 0)
			.putLong(progress.term())
			.putLong(progress.votedFor())
			.putLong(progress.lastIndex())
			.putLong(progress.lastTerm())
			.putLong(progress.committedIndex());
		return out.putInt(Checksums.crc32c(out, CHECKED_BYTES)).flip();
	}

	/** Creates the copies that are missing. */
	public void create(MemberProgress progress) {
		this.paths.stream()
			.filter((path) -> !DISK.exists(path))
			.forEach((path) -> DISK.replace(path, encode(this.identity, progress)));
	}

	/**
	 * Opens the copies for {@link #write}. Called when all other files of the member
	 * exist, and before it sends a message.
	 */
	public void begin(MemberProgress progress) {
		create(progress);
		this.paths.forEach((path) -> this.files.add(DISK.open(path)));
		write(progress);
		sync();
		this.onBegin.run();
	}

	/** Overwrites the copies. Has no effect after {@link #close()}. */
	public void write(MemberProgress progress) {
		ByteBuffer content = encode(this.identity, progress);
		for (DiskFile file : this.files) {
			file.write(content.rewind(), 0);
		}
	}

	/** Makes the last {@link #write} durable. */
	public void sync() {
		this.files.forEach(DiskFile::force);
	}

	@Override
	public void close() {
		this.files.forEach(DiskFile::close);
		this.files.clear();
	}

	private record Copy(MemberIdentity identity, MemberProgress progress) {
	}

}
