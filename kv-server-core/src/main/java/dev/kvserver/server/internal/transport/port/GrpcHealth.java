package dev.kvserver.server.internal.transport.port;

import java.util.LinkedHashMap;
import java.util.Map;

import dev.kvserver.api.EtcdError;
import io.grpc.Status;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthCheckResponse;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;

/**
 * {@code grpc.health.v1.Health} for the only service "", as in etcd (etcd-contract
 * section 2.15): SERVING at first, NOT_SERVING after {@link #fail()} or {@link #drain()}.
 * Thread-safe. The responses of a watch are sent while a lock is held, which preserves
 * their order.
 */
public final class GrpcHealth extends HealthGrpc.HealthImplBase {

	/** The error of Check, as in grpc-go; Watch reports SERVICE_UNKNOWN instead. */
	private static final Status UNKNOWN_SERVICE = Status.NOT_FOUND.withDescription("unknown service");

	private final Object lock = new Object();

	/** The requested service by watcher; guarded by the lock. */
	private final Map<StreamObserver<HealthCheckResponse>, String> watchers = new LinkedHashMap<>();

	/** Guarded by the lock. */
	private ServingStatus status = ServingStatus.SERVING;

	/** Guarded by the lock. */
	private boolean closed;

	/**
	 * Creates the service in the state SERVING.
	 */
	public GrpcHealth() {
		// Nothing to set.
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
		synchronized (this.lock) {
			if (this.closed) {
				responses.onError(EtcdError.STOPPED.status().asException());
				return;
			}
			this.watchers.put(responses, request.getService());
			responses.onNext(request.getService().isEmpty() ? of(this.status) : of(ServingStatus.SERVICE_UNKNOWN));
		}
	}

	/**
	 * Reports NOT_SERVING from now on, also to watchers.
	 */
	public void fail() {
		synchronized (this.lock) {
			if (this.status == ServingStatus.SERVING) {
				this.status = ServingStatus.NOT_SERVING;
				this.watchers.forEach((watcher, service) -> {
					if (service.isEmpty()) {
						watcher.onNext(of(this.status));
					}
				});
			}
		}
	}

	/**
	 * Reports NOT_SERVING from now on, and ends all watches, so that they do not keep
	 * their connections open.
	 */
	public void drain() {
		synchronized (this.lock) {
			boolean wasServing = this.status == ServingStatus.SERVING;
			this.status = ServingStatus.NOT_SERVING;
			this.closed = true;
			this.watchers.forEach((watcher, service) -> {
				if (service.isEmpty() && wasServing) {
					watcher.onNext(of(this.status));
				}
				watcher.onError(EtcdError.STOPPED.status().asException());
			});
			this.watchers.clear();
		}
	}

	/** The number of open watches. */
	int watchers() {
		synchronized (this.lock) {
			return this.watchers.size();
		}
	}

	private void forget(StreamObserver<HealthCheckResponse> watcher) {
		synchronized (this.lock) {
			this.watchers.remove(watcher);
		}
	}

	private HealthCheckResponse respond() {
		synchronized (this.lock) {
			return of(this.status);
		}
	}

	private static HealthCheckResponse of(ServingStatus status) {
		return HealthCheckResponse.newBuilder().setStatus(status).build();
	}

}
