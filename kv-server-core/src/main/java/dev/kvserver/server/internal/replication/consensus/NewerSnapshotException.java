package dev.kvserver.server.internal.replication.consensus;

/**
 * Thrown when the leader has sent a snapshot because this member was too far behind. The
 * state is replaced when the engine is reopened.
 */
public final class NewerSnapshotException extends RuntimeException {

	private static final long serialVersionUID = 1L;

	public NewerSnapshotException(long index) {
		super("the leader has sent a snapshot up to entry " + index);
	}

}
