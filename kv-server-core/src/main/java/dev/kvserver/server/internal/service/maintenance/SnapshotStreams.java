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
import dev.kvserver.server.internal.store.snapshot.SnapshotFile;
import dev.kvserver.server.internal.store.snapshot.SnapshotMember;
import dev.kvserver.server.internal.store.storage.Storage;
import dev.kvserver.server.internal.support.metrics.MaintenanceMetrics;
import io.grpc.stub.ServerCallStreamObserver;

/**
 * Starts the Snapshot calls (etcd-contract section 2.12). Their number is limited, since
 * each one prevents the store from freeing space.
 */
public final class SnapshotStreams {

	/** The maximum number of concurrent calls. */
	public static final int MAX_CALLS = 8;

	/** A call is aborted if its client does not read for this time. */
	private static final int TIMEOUT_SECONDS = 60;

	private final Storage storage;

	/** Describes this member. Invoked once per Snapshot call. */
	private final Supplier<SnapshotMember> member;

	/** Reads the storage; accepts at least {@link #MAX_CALLS} tasks. */
	private final Executor executor;

	private final Executor afterTimeout;

	/** Counts the calls. */
	private final MaintenanceMetrics metrics;

	private final Semaphore calls = new Semaphore(MAX_CALLS);

	public SnapshotStreams(Storage storage, Supplier<SnapshotMember> member, Executor executor,
			MaintenanceMetrics metrics) {
		this(storage, member, executor,
				CompletableFuture.delayedExecutor(TIMEOUT_SECONDS, TimeUnit.SECONDS, DaemonThreads.ASYNC), metrics);
	}

	/** The second executor runs tasks after a delay. */
	SnapshotStreams(Storage storage, Supplier<SnapshotMember> member, Executor executor, Executor afterTimeout,
			MaintenanceMetrics metrics) {
		this.metrics = metrics;
		this.storage = storage;
		this.member = member;
		this.executor = executor;
		this.afterTimeout = afterTimeout;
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

	SnapshotFile open(SnapshotMember saved, SnapshotStream stream) {
		return SnapshotFile.open(this.storage, saved, stream::isEnded);
	}

	MaintenanceMetrics metrics() {
		return this.metrics;
	}

	SnapshotMember member() {
		return this.member.get();
	}

	Executor executor() {
		return this.executor;
	}

	Executor afterTimeout() {
		return this.afterTimeout;
	}

	void ended() {
		this.calls.release();
	}

}
