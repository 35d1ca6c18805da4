package dev.kvserver.server.internal.transport.port;

import io.grpc.MethodDescriptor;
import io.grpc.ServerMethodDefinition;

/**
 * A method of a gRPC service.
 *
 * @param <Q> the request
 * @param <S> the response
 * @param definition the definition with its handler
 * @param counters the metrics of its calls
 */
record GrpcMethod<Q, S>(ServerMethodDefinition<Q, S> definition, CallCounters counters) {

	MethodDescriptor<Q, S> descriptor() {
		return this.definition.getMethodDescriptor();
	}

	/** Whether the call can be processed as soon as its first message has arrived. */
	boolean isUnary() {
		return descriptor().getType() == MethodDescriptor.MethodType.UNARY;
	}

	/**
	 * Whether the call ends without the help of another client. A lock or a campaign
	 * waits for any time, and so may a method of the application.
	 */
	boolean endsByItself() {
		return isUnary() && descriptor().getFullMethodName().startsWith("etcdserverpb.");
	}

}
