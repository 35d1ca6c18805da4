package dev.kvserver.server.internal.service.maintenance;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

import dev.kvserver.api.EtcdError;
import dev.kvserver.api.internal.DaemonThreads;
import dev.kvserver.proto.etcdserverpb.SnapshotResponse;
import dev.kvserver.server.internal.service.rpc.Statuses;
import dev.kvserver.server.internal.store.snapshot.SnapshotMember;
import dev.kvserver.server.internal.store.storage.Storage;
import dev.kvserver.server.internal.support.metrics.MaintenanceMetrics;
import io.grpc.stub.ServerCallStreamObserver;

/**
 * Starts the Snapshot calls (etcd-contract section 2.12). Their number is limited, since
 * each one prevents the store from freeing space.
 */
public record SnapshotStreams(Storage storage, Supplier<SnapshotMember> member, Executor executor,
		Executor afterTimeout, MaintenanceMetrics metrics, Semaphore calls) {

	/** The maximum number of concurrent calls. */
	public static final int CALLS_MAX = 8;

	/** A call is aborted if its client does not read for this time. */
	private static final int TIMEOUT_SECONDS = 60;

	/**
	 * Creates an instance.
	 * @param storage the storage to save
	 * @param member describes this member, called for each call
	 * @param executor reads the storage; accepts at least {@link #CALLS_MAX} tasks
	 * @param metrics counts the calls
	 */
	public SnapshotStreams(Storage storage, Supplier<SnapshotMember> member, Executor executor,
			MaintenanceMetrics metrics) {
		this(storage, member, executor,
				CompletableFuture.delayedExecutor(TIMEOUT_SECONDS, TimeUnit.SECONDS, DaemonThreads.ASYNC), metrics);
	}

	/** The second executor runs tasks after a delay. */
	SnapshotStreams(Storage storage, Supplier<SnapshotMember> member, Executor executor, Executor afterTimeout,
			MaintenanceMetrics metrics) {
		this(storage, member, executor, afterTimeout, metrics, new Semaphore(CALLS_MAX));
	}

	void start(ServerCallStreamObserver<SnapshotResponse> observer) {
		if (!this.calls.tryAcquire()) {
			observer.onError(Statuses.of(EtcdError.TOO_MANY_REQUESTS.exception()));
			return;
		}
		SnapshotStream stream = new SnapshotStream(this, observer);
		observer.setOnReadyThreshold(SnapshotStream.READY_BYTES);
		observer.setOnReadyHandler(stream::onReady);
		observer.setOnCancelHandler(stream::onCancel);
		stream.start();
	}

}
