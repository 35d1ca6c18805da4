package dev.kvserver.server.internal.store.storage;

import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;

import org.jspecify.annotations.Nullable;

import dev.kvserver.server.options.StoreOptions;

/**
 * Where a server has its files.
 *
 * @param root the data directory, absolute
 * @param log the directory of the log, which can be anywhere
 */
public record DataLayout(Path root, Path log) {

	private static final String CONSENSUS = "raft";

	private static final Pattern SEGMENT = Pattern.compile("[0-9a-f]{16}-[0-9a-f]{16}\\.log");

	/**
	 * Creates a layout. A {@code null} {@code walDirectory} selects the default log
	 * directory.
	 */
	public static DataLayout of(Path directory, @Nullable Path walDirectory) {
		Path root = directory.toAbsolutePath().normalize();
		return new DataLayout(root,
				(walDirectory != null) ? walDirectory.toAbsolutePath().normalize() : DataFile.LOG.in(root));
	}

	/** Returns the layout of a store, or {@code null} for an in-memory store. */
	public static @Nullable DataLayout of(StoreOptions store) {
		return (store.dataDirectory() != null) ? of(store.dataDirectory(), store.walDirectory()) : null;
	}

	public Path path(DataFile file) {
		return file.in(this.root);
	}

	/** Returns the directory in which a member of a cluster has its log and its vote. */
	public Path consensus() {
		return this.log.resolve(CONSENSUS);
	}

	public List<Path> progress() {
		return List.of(path(DataFile.PROGRESS), DataFile.PROGRESS.in(path(DataFile.DATABASE)));
	}

	/**
	 * Returns the staging directory that exists while files are being set aside, and that
	 * remains if a crash interrupts the move.
	 */
	static Path moving(Path directory) {
		return DataFile.SET_ASIDE.in(directory).resolve("moving");
	}

	/** Whether a file has the log entries of a single server. */
	static boolean isSegment(Path file) {
		return SEGMENT.matcher(String.valueOf(file.getFileName())).matches();
	}

	/**
	 * Whether a file belongs to the log. The log directory can also contain other files.
	 */
	static boolean isLogFile(Path file) {
		return isSegment(file) || file.endsWith(CONSENSUS) || file.endsWith("spare.tmp");
	}

}
