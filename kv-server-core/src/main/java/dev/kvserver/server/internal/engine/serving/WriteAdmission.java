package dev.kvserver.server.internal.engine.serving;

import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

import com.google.protobuf.MessageLite;
import dev.kvserver.proto.etcdserverpb.KVGrpc;
import dev.kvserver.server.internal.support.memory.RequestMemory;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;

/**
 * Makes puts and transactions on an application's gRPC server wait for memory, so that
 * the log does not have to reject them. The message of a waiting call is not requested,
 * so flow control keeps it off the heap. Thread-safe.
 * <p>
 * gRPC only reveals the size of a message once it has arrived. The first calls of a burst
 * therefore reserve the maximum size. Each arrival halves that estimate, down to the
 * largest size of the last second, so that small writes soon stop waiting.
 */
final class WriteAdmission implements ServerInterceptor {

	private static final Set<String> METHODS = Set.of(KVGrpc.getPutMethod().getFullMethodName(),
			KVGrpc.getTxnMethod().getFullMethodName());

	private static final long RECENT_NANOS = TimeUnit.SECONDS.toNanos(1);

	private final AdmissionQueue queue;

	private final int maxRequestBytes;

	/** What a call reserves until its message has arrived. */
	private volatile int expectedBytes;

	/* Guarded by this. */

	private int largestBytes;

	private long largestNanos;

	WriteAdmission(long maxBytes, int maxRequestBytes) {
		this.queue = new AdmissionQueue(maxBytes);
		this.maxRequestBytes = maxRequestBytes;
	}

	@Override
	public <Q, A> ServerCall.Listener<Q> interceptCall(ServerCall<Q, A> call, Metadata headers,
			ServerCallHandler<Q, A> next) {
		if (!METHODS.contains(call.getMethodDescriptor().getFullMethodName())) {
			return next.startCall(call, headers);
		}
		if (this.queue.isUnused()) {
			this.expectedBytes = this.maxRequestBytes;
		}
		WaitingCall<Q, A> waiting = new WaitingCall<>(call);
		return new Events<>(next.startCall(waiting, headers), waiting.turn);
	}

	private synchronized void updateEstimate(int bytes) {
		long now = System.nanoTime();
		if (bytes >= this.largestBytes || now - this.largestNanos > RECENT_NANOS) {
			this.largestBytes = bytes;
			this.largestNanos = now;
		}
		this.expectedBytes = Math.max(RequestMemory.SMALL_BYTES, Math.max(this.largestBytes, this.expectedBytes / 2));
	}

	private final class WaitingCall<Q, A> extends SimpleForwardingServerCall<Q, A> {

		/** Requests two messages, as gRPC's stubs do to detect a second one. */
		private final AdmissionQueue.Turn turn = WriteAdmission.this.queue.new Turn(
				() -> WriteAdmission.this.expectedBytes, () -> super.request(2));

		private final AtomicBoolean requested = new AtomicBoolean();

		WaitingCall(ServerCall<Q, A> call) {
			super(call);
		}

		@Override
		public void request(int messages) {
			if (!this.requested.getAndSet(true)) {
				this.turn.begin();
			}
		}

		@Override
		public void close(Status status, Metadata trailers) {
			this.turn.end();
			super.close(status, trailers);
		}

	}

	private final class Events<Q> extends SimpleForwardingServerCallListener<Q> {

		private final AdmissionQueue.Turn turn;

		Events(ServerCall.Listener<Q> listener, AdmissionQueue.Turn turn) {
			super(listener);
			this.turn = turn;
		}

		@Override
		public void onMessage(Q message) {
			int bytes = ((MessageLite) message).getSerializedSize();
			updateEstimate(bytes);
			this.turn.arrived((bytes > RequestMemory.SMALL_BYTES) ? bytes : 0);
			super.onMessage(message);
		}

		@Override
		public void onCancel() {
			this.turn.end();
			super.onCancel();
		}

		@Override
		public void onComplete() {
			this.turn.end();
			super.onComplete();
		}

	}

}
