package dev.kvserver.raft.internal.peer;

import java.io.IOException;
import java.util.concurrent.TimeUnit;

import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import org.jspecify.annotations.Nullable;

/** Sends a snapshot in a call that the other member has opened. */
final class SnapshotResponse extends ServerCall.Listener<byte[]> implements SnapshotSink {

	private final ServerCall<byte[], byte[]> call;

	private final long receiver;

	/** Guarded by this. */
	private boolean cancelled;

	SnapshotResponse(ServerCall<byte[], byte[]> call, long receiver) {
		this.call = call;
		this.receiver = receiver;
		call.request(1);
	}

	@Override
	public long receiver() {
		return this.receiver;
	}

	@Override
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

	@Override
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
