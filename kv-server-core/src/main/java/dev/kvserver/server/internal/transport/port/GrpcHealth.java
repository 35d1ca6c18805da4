package dev.kvserver.server.internal.transport.port;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

import dev.kvserver.api.EtcdError;
import io.grpc.Status;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthCheckResponse;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;

/**
 * Implements {@code grpc.health.v1.Health}. As in etcd, the only known service name is
 * the empty string (etcd-contract section 2.15). The initial status is SERVING. The
 * status is NOT_SERVING while the server hangs, and after {@link #fail()} or
 * {@link #drain()} has been called. Thread-safe. Watch responses are sent while a lock is
 * held, which preserves their order.
 */
public final class GrpcHealth extends HealthGrpc.HealthImplBase {

	/**
	 * The error that {@code Check} returns for an unknown service, as in grpc-go.
	 * {@code Watch} reports SERVICE_UNKNOWN instead.
	 */
	private static final Status UNKNOWN_SERVICE = Status.NOT_FOUND.withDescription("unknown service");

	/**
	 * Polls the server's state on behalf of watchers, since a hanging thread cannot
	 * report its own state.
	 */
	private static final Executor LATER = CompletableFuture.delayedExecutor(500, TimeUnit.MILLISECONDS, Runnable::run);

	private final BooleanSupplier hanging;

	/** The service that each watcher has requested; guarded by the lock. */
	private final Map<StreamObserver<HealthCheckResponse>, String> watchers = new LinkedHashMap<>();

	/** Guarded by the lock. */
	private ServingStatus status = ServingStatus.SERVING;

	/** Guarded by the lock. */
	private boolean closed;

	/** Guarded by the lock. */
	private boolean failed;

	/** Whether the next poll of the server's state is scheduled; guarded by the lock. */
	private boolean scheduled;

	/**
	 * Creates the service in the state SERVING.
	 * @param hanging whether the server hangs; called by any thread, and must not block
	 */
	public GrpcHealth(BooleanSupplier hanging) {
		this.hanging = hanging;
	}

	@Override
	public void check(HealthCheckRequest request, StreamObserver<HealthCheckResponse> responses) {
		if (!request.getService().isEmpty()) {
			responses.onError(UNKNOWN_SERVICE.asException());
			return;
		}
		responses.onNext(respond());
		responses.onCompleted();
	}

	@Override
	public void watch(HealthCheckRequest request, StreamObserver<HealthCheckResponse> responses) {
		((ServerCallStreamObserver<HealthCheckResponse>) responses).setOnCancelHandler(() -> forget(responses));
		synchronized (this) {
			if (this.closed) {
				responses.onError(EtcdError.STOPPED.status().asException());
				return;
			}
			update();
			this.watchers.put(responses, request.getService());
			schedule();
			responses.onNext(request.getService().isEmpty() ? of(this.status) : of(ServingStatus.SERVICE_UNKNOWN));
		}
	}

	/**
	 * Changes the status to NOT_SERVING permanently, and notifies the watchers.
	 */
	public synchronized void fail() {
		this.failed = true;
		update();
	}

	/** Under the lock. */
	private void update() {
		ServingStatus next = (this.failed || this.closed || this.hanging.getAsBoolean()) ? ServingStatus.NOT_SERVING
				: ServingStatus.SERVING;
		if (next != this.status) {
			this.status = next;
			this.watchers.forEach((watcher, service) -> {
				if (service.isEmpty()) {
					watcher.onNext(of(next));
				}
			});
		}
	}

	/** Under the lock. */
	private void schedule() {
		if (!this.scheduled && !this.watchers.isEmpty()) {
			this.scheduled = true;
			LATER.execute(() -> {
				synchronized (this) {
					this.scheduled = false;
					update();
					schedule();
				}
			});
		}
	}

	/**
	 * Reports NOT_SERVING from now on, and ends all watches, so that they do not keep
	 * their connections open.
	 */
	public synchronized void drain() {
		this.closed = true;
		update();
		this.watchers.keySet().forEach((watcher) -> watcher.onError(EtcdError.STOPPED.status().asException()));
		this.watchers.clear();
	}

	/** The number of open watches. */
	synchronized int watchers() {
		return this.watchers.size();
	}

	private synchronized void forget(StreamObserver<HealthCheckResponse> watcher) {
		this.watchers.remove(watcher);
	}

	private synchronized HealthCheckResponse respond() {
		update();
		return of(this.status);
	}

	private static HealthCheckResponse of(ServingStatus status) {
		return HealthCheckResponse.newBuilder().setStatus(status).build();
	}

}
