package dev.kvserver.server.internal.service.lease;

import java.util.ArrayDeque;
import java.util.Queue;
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
 * A renewal may have to wait for a commit, for the leader, or for the revocation of an
 * expired lease. A client renews all its leases on one stream, so the stream reads on in
 * the meantime, and many renewals share one wait. It stops reading while the client is
 * not ready for responses, or while it has too many pending renewals.
 * <p>
 * The call's thread, the threads that complete renewals and the thread that calls
 * {@link #drain} may use the stream concurrently. The lock protects the state and the
 * order of responses. No method blocks.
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

	/** Counts a renewal until it has completed and has left {@link #pending}. */
	private final RenewalLimit limit;

	/** The renewals whose responses have not been sent, oldest first. */
	private final Queue<Renewal> pending = new ArrayDeque<>(1);

	/** The number of messages that were requested from gRPC and have not arrived. */
	private int requested;

	/** The number of permission checks that the readers have not finished. */
	private int checking;

	/** Whether a renewal has failed. The call ends after the earlier responses. */
	private boolean failed;

	private boolean halfClosed;

	private boolean ended;

	KeepAliveStream(Lessor lessor, ResponseHeaders headers, LeaseTimes times,
			ServerCallStreamObserver<LeaseKeepAliveResponse> responses, Consumer<KeepAliveStream> onEnd,
			Authorizer authorizer, Executor readers, RenewalLimit limit) {
		this.lessor = lessor;
		this.headers = headers;
		this.times = times;
		this.responses = responses;
		this.onEnd = onEnd;
		this.authorizer = authorizer;
		this.readers = readers;
		this.limit = limit;
		this.credentials = AuthInterceptor.credentials();
	}

	/**
	 * Requests the first message. Must be called before the service method returns.
	 */
	void open() {
		this.responses.disableAutoRequest();
		this.responses.setOnReadyHandler(this::readMore);
		this.responses.setOnCancelHandler(this::end);
		this.requested = 1;
		this.responses.request(1);
	}

	@Override
	public void onNext(LeaseKeepAliveRequest request) {
		// Create the header before the renewal, which may not complete until the lease is
		// revoked (etcd-contract section 2.10).
		Renewal renewal = add(request.getID(), this.headers.current());
		if (renewal == null) {
			return;
		}
		Lease lease = this.lessor.find(request.getID());
		if (lease != null && lease.keyCount() > LeaseService.MAX_SMALL_RESPONSE && this.authorizer.state().enabled()) {
			renewOnReader(lease, renewal);
		}
		else {
			renew(lease, renewal);
			readMore();
		}
	}

	private void renewOnReader(Lease lease, Renewal renewal) {
		countChecks(1);
		try {
			this.readers.execute(() -> {
				renew(lease, renewal);
				countChecks(-1);
			});
		}
		catch (RejectedExecutionException ex) {
			renewal.renewed(0, EtcdError.STOPPED.exception());
		}
	}

	private synchronized void countChecks(int change) {
		this.checking += change;
		readMore();
	}

	/**
	 * Checks the permission for every key attached to the lease, and then renews the
	 * lease.
	 */
	private void renew(@Nullable Lease lease, Renewal renewal) {
		try {
			this.authorizer.checkRenew(this.credentials, lease);
			this.times.renew(renewal.id, renewal);
		}
		catch (Throwable ex) {
			renewal.renewed(0, ex);
		}
	}

	@Override
	public synchronized void onCompleted() {
		this.halfClosed = true;
		respond();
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

	private synchronized @Nullable Renewal add(long id, ResponseHeader header) {
		this.requested--;
		if (this.ended || this.failed) {
			return null;
		}
		Renewal renewal = new Renewal(this, id, header);
		this.pending.add(renewal);
		this.limit.add();
		return renewal;
	}

	private synchronized void complete(Renewal renewal, long ttlSeconds, @Nullable Throwable failure) {
		if (this.ended) {
			this.limit.release();
			return;
		}
		renewal.done = true;
		renewal.ttlSeconds = ttlSeconds;
		renewal.failure = failure;
		this.failed |= failure != null;
		respond();
	}

	/** Sends the responses that are next in order. */
	private void respond() {
		for (Renewal first = this.pending.peek(); first != null && first.done; first = this.pending.peek()) {
			this.pending.remove();
			this.limit.release();
			if (first.failure != null) {
				refuse(first.failure);
			}
			else {
				this.responses.onNext(first.response());
			}
		}
		if (this.halfClosed && this.pending.isEmpty() && !this.ended) {
			end();
			this.responses.onCompleted();
		}
		readMore();
	}

	private synchronized void readMore() {
		if (this.requested > 0 || this.checking > 0 || this.ended || this.failed || !this.responses.isReady()) {
			return;
		}
		if (this.limit.hasRoom(this.pending.size())) {
			this.requested = this.limit.batch();
			this.responses.request(this.requested);
		}
		else if (this.pending.isEmpty()) {
			this.requested = 1;
			this.responses.request(1);
		}
	}

	private synchronized void end() {
		this.ended = true;
		for (Renewal renewal : this.pending) {
			renewal.stream = null;
			if (renewal.done) {
				this.limit.release();
			}
		}
		this.pending.clear();
		this.onEnd.accept(this);
	}

	/**
	 * A request, until its response is sent. If the stream ends first, the reference to
	 * the stream is cleared, so that a lease does not keep streams of disconnected
	 * clients in memory. The outcome is guarded by the stream.
	 */
	private static final class Renewal implements RenewalCallback {

		private final long id;

		private final ResponseHeader header;

		private final RenewalLimit limit;

		private volatile @Nullable KeepAliveStream stream;

		private boolean done;

		private long ttlSeconds;

		private @Nullable Throwable failure;

		Renewal(KeepAliveStream stream, long id, ResponseHeader header) {
			this.stream = stream;
			this.limit = stream.limit;
			this.id = id;
			this.header = header;
		}

		@Override
		public void renewed(long ttlSeconds, @Nullable Throwable failure) {
			KeepAliveStream waiting = this.stream;
			if (waiting != null) {
				waiting.complete(this, ttlSeconds, failure);
			}
			else {
				this.limit.release();
			}
		}

		LeaseKeepAliveResponse response() {
			return LeaseKeepAliveResponse.newBuilder()
				.setHeader(this.header)
				.setID(this.id)
				.setTTL(this.ttlSeconds)
				.build();
		}

	}

}
