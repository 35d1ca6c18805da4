package dev.kvserver.server.internal.service.lease;

import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;

import dev.kvserver.api.EtcdError;
import dev.kvserver.proto.etcdserverpb.LeaseKeepAliveRequest;
import dev.kvserver.proto.etcdserverpb.LeaseKeepAliveResponse;
import dev.kvserver.proto.etcdserverpb.ResponseHeader;
import dev.kvserver.server.internal.service.auth.AuthInterceptor;
import dev.kvserver.server.internal.service.auth.Authorizer;
import dev.kvserver.server.internal.service.rpc.ResponseHeaders;
import dev.kvserver.server.internal.service.rpc.Statuses;
import dev.kvserver.server.internal.store.auth.Credentials;
import dev.kvserver.server.internal.store.lease.Lease;
import dev.kvserver.server.internal.store.lease.Lessor;
import dev.kvserver.server.internal.store.lease.RenewalCallback;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import org.jspecify.annotations.Nullable;

/**
 * One LeaseKeepAlive call. Each request gets a response, in order.
 * <p>
 * The next request is not read until the previous response has been sent and the client
 * is ready for more. So a stream holds one request at most. The response for an expired
 * lease is sent when the lease has been revoked; no thread waits for that.
 * <p>
 * The call's thread, the lease thread and the thread that calls {@link #drain} may use
 * the stream concurrently. The lock protects the state and the order of responses. No
 * method blocks.
 */
final class KeepAliveStream implements StreamObserver<LeaseKeepAliveRequest> {

	private final Lessor lessor;

	private final ResponseHeaders headers;

	private final LeaseTimes times;

	private final ServerCallStreamObserver<LeaseKeepAliveResponse> responses;

	private final Consumer<KeepAliveStream> onEnd;

	private final Authorizer authorizer;

	/** Runs the permission check for leases that have many keys. */
	private final Executor readers;

	private final Credentials credentials;

	/**
	 * Whether a message has been requested from gRPC and no response to that message has
	 * been sent yet.
	 */
	private boolean busy;

	private boolean responding;

	private boolean halfClosed;

	private boolean ended;

	/** The current request, if its response may be delayed. */
	private @Nullable LateResponse late;

	KeepAliveStream(Lessor lessor, ResponseHeaders headers, LeaseTimes times,
			ServerCallStreamObserver<LeaseKeepAliveResponse> responses, Consumer<KeepAliveStream> onEnd,
			Authorizer authorizer, Executor readers) {
		this.lessor = lessor;
		this.headers = headers;
		this.times = times;
		this.responses = responses;
		this.onEnd = onEnd;
		this.authorizer = authorizer;
		this.readers = readers;
		this.credentials = AuthInterceptor.credentials();
	}

	/**
	 * Requests the first message. Must be called before the service method returns.
	 */
	void open() {
		this.responses.disableAutoRequest();
		this.responses.setOnReadyHandler(this::takeNext);
		this.responses.setOnCancelHandler(this::end);
		this.busy = true;
		this.responses.request(1);
	}

	@Override
	public void onNext(LeaseKeepAliveRequest request) {
		// Create the header before the renewal, which may not complete until the lease is
		// revoked (etcd-contract section 2.10).
		ResponseHeader header = this.headers.current();
		LateResponse lateResponse = taken(request.getID(), header);
		if (lateResponse == null) {
			return;
		}
		Lease lease = this.lessor.find(request.getID());
		if (lease != null && lease.keyCount() > LeaseService.MAX_SMALL_RESPONSE && this.authorizer.state().enabled()) {
			try {
				this.readers.execute(() -> renew(lease, lateResponse));
			}
			catch (RejectedExecutionException ex) {
				refuse(EtcdError.STOPPED.exception());
			}
		}
		else {
			renew(lease, lateResponse);
		}
	}

	/**
	 * Checks the permission for every key attached to the lease, and then renews the
	 * lease.
	 */
	private void renew(@Nullable Lease lease, LateResponse lateResponse) {
		try {
			this.authorizer.checkRenew(this.credentials, lease);
			this.times.renew(lateResponse.id, lateResponse);
		}
		catch (Throwable ex) {
			refuse(ex);
		}
	}

	@Override
	public synchronized void onCompleted() {
		this.halfClosed = true;
		if (!this.responding) {
			complete();
		}
	}

	@Override
	public void onError(Throwable cancelled) {
		end();
	}

	void drain() {
		refuse(EtcdError.STOPPED.exception());
	}

	private synchronized void refuse(Throwable refusal) {
		if (!this.ended) {
			end();
			this.responses.onError(Statuses.of(refusal));
		}
	}

	private synchronized @Nullable LateResponse taken(long id, ResponseHeader header) {
		if (this.ended) {
			return null;
		}
		LateResponse lateResponse = new LateResponse(this, id, header);
		this.responding = true;
		this.late = lateResponse;
		return lateResponse;
	}

	private synchronized void respond(long id, ResponseHeader header, long ttl) {
		if (this.ended) {
			return;
		}
		this.responding = false;
		this.late = null;
		this.busy = false;
		this.responses.onNext(LeaseKeepAliveResponse.newBuilder().setHeader(header).setID(id).setTTL(ttl).build());
		if (this.halfClosed) {
			complete();
		}
		else {
			takeNext();
		}
	}

	private synchronized void takeNext() {
		if (!this.busy && !this.ended && this.responses.isReady()) {
			this.busy = true;
			this.responses.request(1);
		}
	}

	private void complete() {
		if (!this.ended) {
			end();
			this.responses.onCompleted();
		}
	}

	private synchronized void end() {
		this.ended = true;
		if (this.late != null) {
			this.late.stream = null;
		}
		this.onEnd.accept(this);
	}

	/**
	 * Sends the response when the lease has been revoked or its renewal is durable. If
	 * the stream ends first, the reference to the stream is cleared, so that the lease
	 * does not keep streams of disconnected clients in memory.
	 */
	private static final class LateResponse implements RenewalCallback {

		private final long id;

		private final ResponseHeader header;

		private volatile @Nullable KeepAliveStream stream;

		LateResponse(KeepAliveStream stream, long id, ResponseHeader header) {
			this.stream = stream;
			this.id = id;
			this.header = header;
		}

		@Override
		public void renewed(long ttlSeconds, @Nullable Throwable failure) {
			KeepAliveStream waiting = this.stream;
			if (waiting == null) {
				return;
			}
			if (failure != null) {
				waiting.refuse(failure);
			}
			else {
				waiting.respond(this.id, this.header, ttlSeconds);
			}
		}

	}

}
