package dev.kvserver.server.internal.store.mvcc.checkpoint;

import java.nio.file.Path;

import dev.kvserver.server.internal.store.storage.Disk;

/**
 * The file for checkpoints of the index, and how often they are written. A checkpoint
 * only makes the next startup faster; it may be deleted at any time.
 */
public final class CheckpointFile {

	/**
	 * The default for {@link #minChanges}. Reading this many changes at startup takes a
	 * tenth of a second.
	 */
	public static final int DEFAULT_MIN_CHANGES = 50_000;

	private final Disk disk;

	/**
	 * The path of the checkpoint file. Its directory must exist. The temporary file has
	 * the same path with {@code .tmp} appended.
	 */
	private final Path path;

	/**
	 * A checkpoint is written if the next startup would otherwise read at least this many
	 * changes. Must be above 0.
	 */
	private final int minChanges;

	public CheckpointFile(Disk disk, Path path, int minChanges) {
		this.disk = disk;
		this.path = path;
		this.minChanges = minChanges;
	}

	public Disk disk() {
		return this.disk;
	}

	public Path path() {
		return this.path;
	}

	public int minChanges() {
		return this.minChanges;
	}

	Path temporary() {
		return this.path.resolveSibling(this.path.getFileName() + ".tmp");
	}

	public Path directory() {
		Path parent = this.path.toAbsolutePath().getParent();
		return (parent != null) ? parent : this.path;
	}

}
