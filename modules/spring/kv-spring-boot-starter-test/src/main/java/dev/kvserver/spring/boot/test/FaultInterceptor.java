package dev.kvserver.spring.boot.test;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;

import dev.kvserver.api.EtcdError;
import dev.kvserver.server.internal.shared.extension.NonBlockingInterceptor;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.ForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCall.Listener;
import io.grpc.ServerCallHandler;
import io.grpc.Status;
import org.jspecify.annotations.Nullable;

/** Injects faults into calls over the network. */
final class FaultInterceptor implements NonBlockingInterceptor {

	private final FaultScript script;

	private final Set<OpenStream<?, ?>> streams = ConcurrentHashMap.newKeySet();

	FaultInterceptor(FaultScript script) {
		this.script = script;
	}

	@Override
	public <Q, S> Listener<Q> interceptCall(ServerCall<Q, S> call, Metadata headers, ServerCallHandler<Q, S> next) {
		String method = call.getMethodDescriptor().getFullMethodName();
		if (this.script.needsRequest(method)) {
			call.request(1);
			return DeferredCallListener
				.untilRequest((request) -> inject(this.script.next(method, request), call, headers, next));
		}
		return inject(this.script.next(method), call, headers, next);
	}

	private <Q, S> Listener<Q> inject(@Nullable Fault fault, ServerCall<Q, S> call, Metadata headers,
			ServerCallHandler<Q, S> next) {
		if (fault instanceof Fault.Failure failure) {
			call.close(failure.status(), new Metadata());
			return new Listener<>() {
			};
		}
		if (fault instanceof Fault.Hold hold) {
			return DeferredCallListener.of(hold, () -> start(call, headers, next),
					() -> inject(new Fault.Failure(HeldCall.ABORTED), call, headers, next));
		}
		return start(call, headers, next);
	}

	private <Q, S> Listener<Q> start(ServerCall<Q, S> call, Metadata headers, ServerCallHandler<Q, S> next) {
		if (call.getMethodDescriptor().getType().clientSendsOneMessage()
				&& call.getMethodDescriptor().getType().serverSendsOneMessage()) {
			return next.startCall(call, headers);
		}
		OpenStream<Q, S> stream = new OpenStream<>(call);
		this.streams.add(stream);
		StreamListener<Q> listener = new StreamListener<>(next.startCall(stream, headers),
				() -> this.streams.remove(stream));
		stream.listener = listener;
		return listener;
	}

	/** Ends all open streams, as a server that stops does. */
	void dropStreams() {
		for (OpenStream<?, ?> stream : this.streams) {
			stream.drop(EtcdError.STOPPED.status());
		}
	}

	/**
	 * A stream that the test can end. After that, the service's calls on the stream are
	 * ignored.
	 */
	private static final class OpenStream<Q, S> extends SimpleForwardingServerCall<Q, S> {

		private volatile boolean ended;

		private volatile StreamListener<Q> listener = new StreamListener<>(new Listener<>() {
		}, () -> {
		});

		OpenStream(ServerCall<Q, S> call) {
			super(call);
		}

		void drop(Status status) {
			synchronized (this) {
				if (this.ended) {
					return;
				}
				this.ended = true;
				delegate().close(status, new Metadata());
			}
			this.listener.onCancel();
		}

		@Override
		public synchronized void request(int messages) {
			if (!this.ended) {
				super.request(messages);
			}
		}

		@Override
		public synchronized void sendHeaders(Metadata headers) {
			if (!this.ended) {
				super.sendHeaders(headers);
			}
		}

		@Override
		public synchronized void sendMessage(S message) {
			if (!this.ended) {
				super.sendMessage(message);
			}
		}

		@Override
		public synchronized void close(Status status, Metadata trailers) {
			if (!this.ended) {
				this.ended = true;
				super.close(status, trailers);
			}
		}

		@Override
		public boolean isReady() {
			return !this.ended && super.isReady();
		}

		@Override
		public boolean isCancelled() {
			return this.ended || super.isCancelled();
		}

	}

	/** Reports the end of a stream to the service only once. */
	private static final class StreamListener<Q>
			extends ForwardingServerCallListener.SimpleForwardingServerCallListener<Q> {

		private final Runnable onEnd;

		private final AtomicBoolean ended = new AtomicBoolean();

		StreamListener(Listener<Q> delegate, Runnable onEnd) {
			super(delegate);
			this.onEnd = onEnd;
		}

		@Override
		public void onCancel() {
			this.onEnd.run();
			if (this.ended.compareAndSet(false, true)) {
				super.onCancel();
			}
		}

		@Override
		public void onComplete() {
			this.onEnd.run();
			if (this.ended.compareAndSet(false, true)) {
				super.onComplete();
			}
		}

	}

}
