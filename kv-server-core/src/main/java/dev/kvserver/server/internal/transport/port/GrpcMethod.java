package dev.kvserver.server.internal.transport.port;

import dev.kvserver.proto.etcdserverpb.KVGrpc;
import io.grpc.MethodDescriptor;
import io.grpc.ServerMethodDefinition;

/**
 * A method of a gRPC service.
 *
 * @param <Q> the request
 * @param <S> the response
 * @param definition the definition with its handler
 * @param counters the metrics of its calls
 * @param direct the kind of request, if the direct path supports it
 */
record GrpcMethod<Q, S>(ServerMethodDefinition<Q, S> definition, CallCounters counters, Direct direct) {

	static <Q, S> GrpcMethod<Q, S> of(ServerMethodDefinition<Q, S> definition, CallCounters counters) {
		return new GrpcMethod<>(definition, counters, Direct.of(definition.getMethodDescriptor().getFullMethodName()));
	}

	MethodDescriptor<Q, S> descriptor() {
		return this.definition.getMethodDescriptor();
	}

	/** Whether the call can be processed as soon as its first message has arrived. */
	boolean isUnary() {
		return descriptor().getType() == MethodDescriptor.MethodType.UNARY;
	}

	/** The methods with a direct path to the store, which are called most. */
	enum Direct {

		/** Any other method. */
		NO,
		/** KV.Range. */
		RANGE,
		/** KV.Put. */
		PUT,
		/** KV.DeleteRange. */
		DELETE_RANGE,
		/** KV.Txn. */
		TXN;

		private static Direct of(String name) {
			if (name.equals(KVGrpc.getRangeMethod().getFullMethodName())) {
				return RANGE;
			}
			if (name.equals(KVGrpc.getPutMethod().getFullMethodName())) {
				return PUT;
			}
			if (name.equals(KVGrpc.getDeleteRangeMethod().getFullMethodName())) {
				return DELETE_RANGE;
			}
			return name.equals(KVGrpc.getTxnMethod().getFullMethodName()) ? TXN : NO;
		}

	}

}
