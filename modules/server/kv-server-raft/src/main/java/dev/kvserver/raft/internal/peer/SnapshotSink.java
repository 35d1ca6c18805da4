package dev.kvserver.raft.internal.peer;

import java.io.IOException;
import java.util.concurrent.TimeUnit;

import org.jspecify.annotations.Nullable;

/** Sends a snapshot to another member, as fast as that member reads. */
public interface SnapshotSink {

	/**
	 * The transfer fails if the receiver reads nothing for this long. The receiver can
	 * then start over.
	 */
	long STALLED_NANOS = TimeUnit.MINUTES.toNanos(1);

	/**
	 * The receiver of the snapshot.
	 * @return the id of the member
	 */
	long receiver();

	/**
	 * Sends a part. Blocks until the other member can take it.
	 * @param part at most a megabyte
	 * @return {@code false} if the other member has cancelled the transfer
	 * @throws InterruptedException if interrupted
	 * @throws IOException if the other member has read nothing for a minute
	 */
	boolean send(byte[] part) throws InterruptedException, IOException;

	/**
	 * Ends the snapshot.
	 * @param failure why it is not complete, {@code null} if it is
	 */
	void end(@Nullable Throwable failure);

}
