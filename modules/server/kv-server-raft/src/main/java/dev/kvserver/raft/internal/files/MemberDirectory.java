package dev.kvserver.raft.internal.files;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

import org.jspecify.annotations.Nullable;

import dev.kvserver.server.failure.StorageException;
import dev.kvserver.server.internal.store.storage.DataFile;
import dev.kvserver.server.internal.store.storage.DataLayout;
import dev.kvserver.server.internal.store.storage.Disk;
import dev.kvserver.server.internal.store.storage.MemberData;
import dev.kvserver.server.internal.store.storage.MemberIdentity;

/**
 * Also accesses what only a member of a cluster has in its data directory: reads its
 * {@link DirectoryState}, and records forced clusters.
 */
public final class MemberDirectory extends MemberData {

	/** The function says whether the directory of Raft is before its first term. */
	public MemberDirectory(Disk disk, DataLayout layout, Predicate<Path> neverVoted) {
		super(disk, layout,
				() -> !ProgressFiles.hasTerm(disk, layout.progress()) && neverVoted.test(layout.consensus()));
	}

	/** Changes nothing. Damage is only reported when the directory is opened. */
	public DirectoryState read() {
		MemberIdentity identity = identity(disk(), layout().root());
		HistoryFile.Content history = HistoryFile.read(disk(), layout().path(DataFile.HISTORY));
		return new DirectoryState(kind(), identity, (identity != null) ? progress(identity) : null,
				history.position().history(), history.written(), has(DataFile.FORCED), text(DataFile.FORCE_DONE));
	}

	/** Returns a member's Raft progress, {@code null} if it is missing or damaged. */
	public @Nullable MemberProgress progress(MemberIdentity identity) {
		return unlessDamaged(() -> ProgressFiles.read(disk(), layout().progress(), identity));
	}

	/** Returns the members without which a cluster is forced, {@code null} if none is. */
	public @Nullable Set<Long> forcedWithout() {
		try {
			return has(DataFile.FORCED) ? text(DataFile.FORCED).lines()
				.map((id) -> Long.parseUnsignedLong(id, 16))
				.collect(Collectors.toSet()) : null;
		}
		catch (NumberFormatException ex) {
			throw new StorageException(layout().path(DataFile.FORCED) + " is damaged", ex);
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

	private String text(DataFile file) {
		return has(file) ? StandardCharsets.UTF_8.decode(disk().read(layout().path(file))).toString() : "";
	}

	private void write(DataFile file, @Nullable String text) {
		if (text != null) {
			disk().createDirectories(layout().root());
			disk().replace(layout().path(file), StandardCharsets.UTF_8.encode(text));
		}
		else if (has(file)) {
			disk().delete(layout().path(file));
			disk().syncDirectory(layout().root());
		}
	}

}
