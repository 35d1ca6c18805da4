package dev.kvserver.server.internal.engine.serving;

import java.util.concurrent.atomic.AtomicReference;

import com.google.common.util.concurrent.MoreExecutors;
import com.google.protobuf.MessageLite;
import dev.kvserver.api.internal.DaemonThreads;
import dev.kvserver.server.internal.service.rpc.ResponseHolder;
import dev.kvserver.server.internal.support.memory.ResponseMemory;
import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import org.jspecify.annotations.Nullable;

/**
 * Makes large single responses on an application's gRPC server wait until clients have
 * read earlier ones. A waiting response keeps its memory in the engine's budget, so
 * further reads wait before they build their responses. Thread-safe.
 */
final class ResponseAdmission implements ServerInterceptor {

	/** Marks that the memory was released. */
	private static final ResponseMemory RELEASED = ResponseMemory.uncounted(0);

	private final AdmissionQueue queue;

	ResponseAdmission(long maxBytes) {
		this.queue = new AdmissionQueue(maxBytes);
	}

	@Override
	public <Q, A> ServerCall.Listener<Q> interceptCall(ServerCall<Q, A> call, Metadata headers,
			ServerCallHandler<Q, A> next) {
		if (!call.getMethodDescriptor().getType().serverSendsOneMessage()) {
			return next.startCall(call, headers);
		}
		WaitingCall<Q, A> waiting = new WaitingCall<>(call);
		Context context = Context.current().withValue(ResponseHolder.ON_OTHER_SERVER, waiting);
		return new SimpleForwardingServerCallListener<>(Contexts.interceptCall(context, waiting, headers, next)) {

			@Override
			public void onCancel() {
				waiting.end();
				super.onCancel();
			}

			@Override
			public void onComplete() {
				waiting.end();
				super.onComplete();
			}

		};
	}

	private final class WaitingCall<Q, A> extends SimpleForwardingServerCall<Q, A> implements ResponseHolder {

		private final AtomicReference<@Nullable ResponseMemory> memory = new AtomicReference<>();

		/** A large response, until it is sent together with the status. */
		private final AtomicReference<@Nullable A> response = new AtomicReference<>();

		private volatile AdmissionQueue.@Nullable Turn turn;

		private volatile boolean ended;

		WaitingCall(ServerCall<Q, A> call) {
			super(call);
		}

		@Override
		public void hold(ResponseMemory taken) {
			if (!this.memory.compareAndSet(null, taken)) {
				taken.release();
			}
		}

		@Override
		public void sendMessage(A message) {
			if (size(message) > ResponseMemory.FREE_BYTES) {
				this.response.set(message);
			}
			else {
				super.sendMessage(message);
				release();
			}
		}

		private static int size(Object message) {
			return ((MessageLite) message).getSerializedSize();
		}

		@Override
		public void close(Status status, Metadata trailers) {
			A large = this.response.get();
			if (large == null) {
				super.close(status, trailers);
				return;
			}
			int bytes = size(large);
			Thread sender = Thread.currentThread();
			Runnable send = Context.current().wrap(() -> send(status, trailers));
			// The turn can come on an event loop, which must not encode a large response.
			AdmissionQueue.Turn next = ResponseAdmission.this.queue.new Turn(() -> bytes,
					() -> (Thread.currentThread().equals(sender) ? MoreExecutors.directExecutor() : DaemonThreads.ASYNC)
						.execute(send));
			this.turn = next;
			if (!this.ended) {
				next.begin();
			}
		}

		private void send(Status status, Metadata trailers) {
			A large = this.response.getAndSet(null);
			try {
				if (large != null) {
					super.sendMessage(large);
				}
			}
			finally {
				release();
				super.close(status, trailers);
			}
		}

		private void release() {
			ResponseMemory taken = this.memory.getAndSet(RELEASED);
			if (taken != null) {
				taken.release();
			}
		}

		void end() {
			this.ended = true;
			release();
			AdmissionQueue.Turn last = this.turn;
			if (last != null) {
				last.end();
			}
		}

	}

}
