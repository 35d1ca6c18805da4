package dev.kvserver.jdbc.internal.log;

import dev.kvserver.server.internal.shared.failure.DatabaseStoreException;

/**
 * Thrown when a snapshot or the rows after it were deleted while an instance loaded them.
 * Another attempt finds the newer snapshot.
 */
public final class ReplacedSnapshotException extends DatabaseStoreException {

	private static final long serialVersionUID = 1L;

	public ReplacedSnapshotException() {
		super("The store in the database has changed faster than this instance could load it", null);
	}

}
