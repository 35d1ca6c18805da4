package dev.kvserver.server.internal.service.maintenance;

import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;

import com.google.common.hash.Hasher;
import com.google.common.hash.Hashing;
import com.google.protobuf.UnsafeByteOperations;
import dev.kvserver.api.EtcdError;
import dev.kvserver.proto.etcdserverpb.SnapshotResponse;
import dev.kvserver.server.internal.service.rpc.Statuses;
import dev.kvserver.server.internal.store.snapshot.SnapshotFile;
import dev.kvserver.server.internal.store.snapshot.SnapshotMember;
import dev.kvserver.server.internal.support.metrics.Histogram;
import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import org.jspecify.annotations.Nullable;

/**
 * One Snapshot call: the file in blobs of 32 KiB, then its SHA-256. A blob is created
 * when the client is ready for it. The thread that holds {@code sending} owns the file.
 * When the call ends, the owner closes the file. If there is no owner, the thread that
 * ends the call closes it.
 * <p>
 * An open call prevents the store from freeing space, and the number of open calls is
 * limited. A call is therefore aborted if the client does not read for some time.
 */
final class SnapshotStream {

	/** Buffers several blobs, so that reading and sending overlap. */
	static final int READY_BYTES = 512 << 10;

	private static final Status STALLED = Status.ABORTED
		.withDescription("etcdserver: snapshot aborted, the client does not read");

	private final SnapshotStreams snapshots;

	private final ServerCallStreamObserver<SnapshotResponse> observer;

	private final Hasher digest = Hashing.sha256().newHasher();

	/** Held by the thread that sends, and while the call starts. */
	private final AtomicBoolean sending = new AtomicBoolean(true);

	private volatile boolean ended;

	private @Nullable SnapshotFile file;

	/** When the file was opened; undefined before. */
	private long begin;

	private String version = "";

	private long remainingBytes;

	/** The remaining bytes at the last check. */
	private long checkedBytes = -1;

	SnapshotStream(SnapshotStreams snapshots, ServerCallStreamObserver<SnapshotResponse> observer) {
		this.snapshots = snapshots;
		this.observer = observer;
	}

	void start() {
		execute(this::sendFirst);
	}

	/**
	 * Aborts the call if the client has read nothing since the last check. A stream that
	 * is sending, or waiting for the executor, is not stalled.
	 */
	void checkProgress() {
		if (!this.ended && this.sending.compareAndSet(false, true)) {
			execute(this::check);
		}
	}

	private void check() {
		if (this.remainingBytes == this.checkedBytes && !this.ended && !this.observer.isReady()) {
			this.ended = true;
			this.observer.onError(STALLED.asRuntimeException());
		}
		this.checkedBytes = this.remainingBytes;
	}

	boolean isEnded() {
		return this.ended;
	}

	void onReady() {
		if (!this.ended && this.observer.isReady() && this.sending.compareAndSet(false, true)) {
			execute(this::sendWhileReady);
		}
	}

	void onCancel() {
		this.ended = true;
		if (this.sending.compareAndSet(false, true)) {
			close();
		}
	}

	/** Runs a task that owns the file. */
	private void execute(Runnable task) {
		try {
			this.snapshots.executor().execute(() -> {
				try {
					task.run();
				}
				catch (Throwable ex) {
					failed(ex);
				}
				release();
			});
		}
		catch (RejectedExecutionException ex) {
			failed(EtcdError.STOPPED.exception());
			release();
		}
	}

	private void sendFirst() {
		if (!this.ended) {
			SnapshotMember member = this.snapshots.member();
			this.version = member.storageVersion();
			this.begin = Histogram.begin();
			SnapshotFile opened = this.snapshots.open(member, this);
			this.snapshots.metrics().snapshotsOpen().increment();
			this.file = opened;
			this.remainingBytes = opened.sizeBytes();
			sendWhileReady();
		}
	}

	private void sendWhileReady() {
		SnapshotFile open = this.file;
		while (open != null && !this.ended && this.observer.isReady()) {
			if (this.remainingBytes > 0) {
				byte[] blob = open.read();
				this.digest.putBytes(blob);
				this.remainingBytes -= blob.length;
				send(blob);
			}
			else {
				send(this.digest.hash().asBytes());
				this.ended = true;
				this.observer.onCompleted();
			}
		}
	}

	private void send(byte[] blob) {
		this.observer.onNext(SnapshotResponse.newBuilder()
			.setRemainingBytes(this.remainingBytes)
			.setBlob(UnsafeByteOperations.unsafeWrap(blob))
			.setVersion(this.version)
			.build());
	}

	private void failed(Throwable failure) {
		boolean closed = this.ended || this.observer.isCancelled();
		this.ended = true;
		if (!closed) {
			this.observer.onError(Statuses.of(failure));
		}
	}

	/** Releases the ownership, then sends if the client became ready in the meantime. */
	private void release() {
		if (this.ended) {
			close();
			return;
		}
		this.sending.set(false);
		if (this.ended) {
			onCancel();
		}
		else {
			onReady();
		}
	}

	/** Called once, by the last owner, which does not release the ownership. */
	private void close() {
		SnapshotFile open = this.file;
		this.file = null;
		try {
			if (open != null) {
				this.snapshots.metrics().snapshotsOpen().add(-1);
				this.snapshots.metrics().snapshots().end(this.begin);
				open.close();
			}
		}
		finally {
			this.snapshots.ended(this);
		}
	}

}
