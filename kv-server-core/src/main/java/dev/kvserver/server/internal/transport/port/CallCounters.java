package dev.kvserver.server.internal.transport.port;

import dev.kvserver.server.internal.support.metrics.CallMetrics;
import dev.kvserver.server.internal.support.metrics.MethodMetrics;
import io.grpc.MethodDescriptor;

/**
 * The metrics of a method.
 */
final class CallCounters {

	/** The metrics of all calls. */
	private final CallMetrics calls;

	private final MethodMetrics method;

	private final MethodDescriptor.MethodType type;

	CallCounters(CallMetrics calls, MethodMetrics method, MethodDescriptor.MethodType type) {
		this.calls = calls;
		this.method = method;
		this.type = type;
	}

	CallMetrics calls() {
		return this.calls;
	}

	MethodMetrics method() {
		return this.method;
	}

	/**
	 * Returns the metrics of a method. For etcd's own services, they are reported even
	 * before the first call, as they are in etcd.
	 */
	static CallCounters of(CallMetrics calls, MethodDescriptor<?, ?> method) {
		String service = String.valueOf(method.getServiceName());
		boolean always = service.startsWith("etcdserverpb.") || service.equals("grpc.health.v1.Health");
		return new CallCounters(calls,
				calls.method(service, String.valueOf(method.getBareMethodName()), name(method.getType()), always),
				method.getType());
	}

	private static String name(MethodDescriptor.MethodType type) {
		return switch (type) {
			case UNARY, UNKNOWN -> "unary";
			case CLIENT_STREAMING -> "client_stream";
			case SERVER_STREAMING -> "server_stream";
			case BIDI_STREAMING -> "bidi_stream";
		};
	}

	boolean isUnary() {
		return this.type == MethodDescriptor.MethodType.UNARY;
	}

	/** Whether the client may send several messages. */
	boolean takesStream() {
		return !this.type.clientSendsOneMessage();
	}

}
