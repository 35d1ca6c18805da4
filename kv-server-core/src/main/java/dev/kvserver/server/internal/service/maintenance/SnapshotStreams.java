package dev.kvserver.server.internal.service.maintenance;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

import dev.kvserver.api.EtcdError;
import dev.kvserver.api.internal.DaemonThreads;
import dev.kvserver.proto.etcdserverpb.SnapshotResponse;
import dev.kvserver.server.internal.service.rpc.Statuses;
import dev.kvserver.server.internal.store.snapshot.SnapshotFile;
import dev.kvserver.server.internal.store.snapshot.SnapshotMember;
import dev.kvserver.server.internal.store.storage.Storage;
import dev.kvserver.server.internal.support.memory.MemoryBudget;
import dev.kvserver.server.internal.support.metrics.MaintenanceMetrics;
import io.grpc.stub.ServerCallStreamObserver;

import static java.util.Objects.requireNonNull;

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

	/**
	 * Counts the open files. A file can stay open for minutes, so it must not take memory
	 * for which other responses wait.
	 */
	private final MemoryBudget memory;

	/** The open calls, with the bytes that their files have taken. Guarded by this. */
	private final Map<SnapshotStream, Long> calls = new HashMap<>();

	/** Whether the next check of all calls is scheduled. Guarded by this. */
	private boolean scheduled;

	/** Creates an instance whose open files may use {@code memoryBytes} together. */
	public SnapshotStreams(Storage storage, Supplier<SnapshotMember> member, Executor executor, long memoryBytes,
			MaintenanceMetrics metrics) {
		this(storage, member, executor,
				CompletableFuture.delayedExecutor(TIMEOUT_SECONDS, TimeUnit.SECONDS, DaemonThreads.ASYNC),
				new MemoryBudget(memoryBytes), metrics);
	}

	/** The second executor runs tasks after a delay. */
	SnapshotStreams(Storage storage, Supplier<SnapshotMember> member, Executor executor, Executor afterTimeout,
			MemoryBudget memory, MaintenanceMetrics metrics) {
		this.memory = memory;
		this.metrics = metrics;
		this.storage = storage;
		this.member = member;
		this.executor = executor;
		this.afterTimeout = afterTimeout;
	}

	void start(ServerCallStreamObserver<SnapshotResponse> observer) {
		SnapshotStream stream = new SnapshotStream(this, observer);
		if (!admit(stream)) {
			observer.onError(Statuses.of(EtcdError.TOO_MANY_REQUESTS.exception()));
			return;
		}
		observer.setOnReadyThreshold(SnapshotStream.READY_BYTES);
		observer.setOnReadyHandler(stream::onReady);
		observer.setOnCancelHandler(stream::onCancel);
		stream.start();
	}

	private synchronized boolean admit(SnapshotStream stream) {
		if (this.calls.size() == MAX_CALLS) {
			return false;
		}
		this.calls.put(stream, 0L);
		checkLater();
		return true;
	}

	/** All calls share one timer, so that no timer refers to a call that has ended. */
	private synchronized void checkLater() {
		if (!this.scheduled && !this.calls.isEmpty()) {
			this.scheduled = true;
			this.afterTimeout.execute(this::check);
		}
	}

	private void check() {
		List<SnapshotStream> open;
		synchronized (this) {
			open = List.copyOf(this.calls.keySet());
			this.scheduled = false;
			checkLater();
		}
		open.forEach(SnapshotStream::checkProgress);
	}

	SnapshotFile open(SnapshotMember saved, SnapshotStream stream) {
		SnapshotFile file = SnapshotFile.open(this.storage.pin(), saved, stream::isEnded);
		if (!reserve(stream, file.heapBytes())) {
			file.close();
			throw EtcdError.TOO_MANY_REQUESTS.exception();
		}
		return file;
	}

	/**
	 * The first file always gets its memory. No call waits, since others can take
	 * minutes.
	 */
	private synchronized boolean reserve(SnapshotStream stream, long fileBytes) {
		long bytes = Math.min(fileBytes, this.memory.maxBytes());
		boolean taken = this.memory.tryTake(bytes);
		this.calls.put(stream, taken ? bytes : 0);
		return taken;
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

	synchronized void ended(SnapshotStream stream) {
		this.memory.release(requireNonNull(this.calls.remove(stream)));
	}

}
