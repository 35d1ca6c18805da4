package dev.kvserver.server.internal.transport.port;

import dev.kvserver.server.internal.support.metrics.CallMetrics;
import io.grpc.ForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;

/**
 * Counts calls that do not arrive as gRPC on a {@link KvPort}, such as in-process calls
 * and JSON gateway calls. etcd also includes gateway calls in its metrics. A
 * {@link KvPort} counts its gRPC calls itself. Thread-safe.
 */
public final class CallMetricsInterceptor implements ServerInterceptor {

	private final CallMetrics calls;

	public CallMetricsInterceptor(CallMetrics calls) {
		this.calls = calls;
	}

	@Override
	public <Q, S> ServerCall.Listener<Q> interceptCall(ServerCall<Q, S> call, Metadata headers,
			ServerCallHandler<Q, S> next) {
		CallCounters counters = CallCounters.of(this.calls, call.getMethodDescriptor());
		CountedCall<Q, S> counted = new CountedCall<>(call, counters, this.calls.unknownVersion());
		if (!counters.isUnary()) {
			counted.begin();
		}
		return new ForwardingServerCallListener.SimpleForwardingServerCallListener<>(next.startCall(counted, headers)) {

			@Override
			public void onMessage(Q message) {
				counted.received(message);
				super.onMessage(message);
			}

			@Override
			public void onHalfClose() {
				counted.receivedAll();
				super.onHalfClose();
			}

			@Override
			public void onCancel() {
				counted.cancelled(null);
				super.onCancel();
			}

		};
	}

}
