package dev.kvserver.server.internal.engine.serving;

import java.util.function.BooleanSupplier;

import dev.kvserver.api.EtcdError;
import dev.kvserver.server.internal.service.rpc.Statuses;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.health.v1.HealthGrpc;

/**
 * Rejects all calls except health checks while the state of the server may be wrong.
 */
public final class FailureInterceptor implements ServerInterceptor {

	private final BooleanSupplier broken;

	public FailureInterceptor(BooleanSupplier broken) {
		this.broken = broken;
	}

	@Override
	public <Q, S> ServerCall.Listener<Q> interceptCall(ServerCall<Q, S> call, Metadata headers,
			ServerCallHandler<Q, S> next) {
		if (!this.broken.getAsBoolean()
				|| HealthGrpc.SERVICE_NAME.equals(call.getMethodDescriptor().getServiceName())) {
			return next.startCall(call, headers);
		}
		return reject(call);
	}

	/** Closes a call with the error of a stopped server. */
	public static <Q> ServerCall.Listener<Q> reject(ServerCall<Q, ?> call) {
		return Statuses.refuse(call, EtcdError.STOPPED.status());
	}

}
