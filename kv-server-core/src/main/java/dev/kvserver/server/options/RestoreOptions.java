package dev.kvserver.server.options;

import java.nio.file.Path;

import org.jspecify.annotations.Nullable;

/**
 * The snapshot from which the data is created at the first start.
 *
 * @param from a snapshot or database file of etcd
 * @param bumpRevision how much the revision is increased, so that it is above all
 * revisions that clients have seen. The earlier history is compacted then. 0 to keep the
 * revision
 * @param backup set by the server if it has fetched the file from its backups: the name
 * of that backup. Otherwise {@code null}
 */
public record RestoreOptions(Path from, long bumpRevision, @Nullable String backup) {

	/**
	 * Checks the value.
	 */
	public RestoreOptions {
		Checks.notNegative(bumpRevision, "bumpRevision");
	}

	/**
	 * Restores a file.
	 * @param from see {@link #from()}
	 * @param bumpRevision see {@link #bumpRevision()}
	 */
	public RestoreOptions(Path from, long bumpRevision) {
		this(from, bumpRevision, null);
	}

	/**
	 * Restores a file without changing the revision.
	 * @param file a snapshot or database file of etcd
	 * @return the options
	 */
	public static RestoreOptions of(Path file) {
		return new RestoreOptions(file, 0);
	}

}
