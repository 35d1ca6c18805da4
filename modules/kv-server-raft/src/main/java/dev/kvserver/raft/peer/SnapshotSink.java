package dev.kvserver.raft.peer;

import java.io.IOException;
import java.util.concurrent.TimeUnit;

import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import org.jspecify.annotations.Nullable;

/** Sends a snapshot to another member, as fast as that member reads. */
public final class SnapshotSink extends ServerCall.Listener<byte[]> {

	/** A member that reads nothing for so long may start again. */
	private static final long STALLED_NANOS = TimeUnit.MINUTES.toNanos(1);

	private final ServerCall<byte[], byte[]> call;

	private final long receiver;

	/** Guarded by this. */
	private boolean cancelled;

	SnapshotSink(ServerCall<byte[], byte[]> call, long receiver) {
		this.call = call;
		this.receiver = receiver;
		call.request(1);
	}

	/**
	 * The receiver of the snapshot.
	 * @return the id of the member
	 */
	public long receiver() {
		return this.receiver;
	}

	/**
	 * Sends a part. Blocks until the other member can take it.
	 * @param part at most a megabyte
	 * @return {@code false} if the other member has cancelled the transfer
	 * @throws InterruptedException if interrupted
	 * @throws IOException if the other member has read nothing for a minute
	 */
	public synchronized boolean send(byte[] part) throws InterruptedException, IOException {
		long begin = System.nanoTime();
		while (!this.cancelled && !this.call.isReady()) {
			long rest = STALLED_NANOS - (System.nanoTime() - begin);
			if (rest <= 0) {
				throw new IOException("member " + Long.toHexString(this.receiver) + " does not read the snapshot");
			}
			TimeUnit.NANOSECONDS.timedWait(this, rest);
		}
		if (!this.cancelled) {
			this.call.sendMessage(part);
		}
		return !this.cancelled;
	}

	/**
	 * Ends the snapshot.
	 * @param failure why it is not complete, {@code null} if it is
	 */
	public synchronized void end(@Nullable Throwable failure) {
		if (!this.cancelled) {
			this.cancelled = true;
			this.call.close((failure != null) ? Status.INTERNAL.withDescription(String.valueOf(failure.getMessage()))
					: Status.OK, new Metadata());
		}
	}

	@Override
	public synchronized void onReady() {
		notifyAll();
	}

	@Override
	public synchronized void onCancel() {
		this.cancelled = true;
		notifyAll();
	}

}
