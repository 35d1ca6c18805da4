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
 * Adds access to the files that only a cluster member has in its data directory: reads
 * the {@link DirectoryState}, and records forced clusters.
 */
public final class MemberDirectory extends MemberData {

	/**
	 * Creates an instance. {@code neverVoted} tests whether the Raft directory has not
	 * seen a term yet.
	 */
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

	/**
	 * Returns the members that a forced cluster removes; {@code null} if no cluster is
	 * being forced.
	 */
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

	/** Records that a new cluster is being forced, and which members it removes. */
	public void beginForce(Set<Long> others) {
		write(DataFile.FORCED, others.stream().map(Long::toHexString).collect(Collectors.joining("\n")));
	}

	/** Records that no cluster is being forced. */
	public void endForce() {
		write(DataFile.FORCED, null);
	}

	/**
	 * Records which force-new-cluster request has been handled; {@code null} for none.
	 */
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
