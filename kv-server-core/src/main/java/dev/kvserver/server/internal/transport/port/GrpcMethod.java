package dev.kvserver.server.internal.transport.port;

import dev.kvserver.server.internal.support.memory.MemoryAccount;
import io.grpc.MethodDescriptor;
import io.grpc.ServerMethodDefinition;
import org.jspecify.annotations.Nullable;

/**
 * A method of a gRPC service.
 *
 * @param <Q> the request
 * @param <S> the response
 * @param definition the definition with its handler
 * @param counters the metrics of its calls
 * @param shape the structure of its requests, {@code null} if it is unknown
 */
record GrpcMethod<Q, S>(ServerMethodDefinition<Q, S> definition, CallCounters counters,
		@Nullable MessageSizeEstimator shape) {

	private static final int COORDINATION_BYTES = 2 << 10;

	MethodDescriptor<Q, S> descriptor() {
		return this.definition.getMethodDescriptor();
	}

	/** Whether the call can be processed as soon as its first message has arrived. */
	boolean isUnary() {
		return descriptor().getType() == MethodDescriptor.MethodType.UNARY;
	}

	boolean isShortLived() {
		return KvPort.isShortLived(descriptor());
	}

	/**
	 * The estimated heap usage of the objects parsed from the reader's current message.
	 */
	long objectBytes(MessageReader reader) {
		return (this.shape != null)
				? this.shape.objectBytes(reader.message(), reader.start(), reader.start() + reader.length()) : 0;
	}

	/**
	 * Returns the memory needed by a call that retains its request while the call is
	 * open. Locks and elections need more, since they derive several keys from the name
	 * in the request and also hold a watcher.
	 */
	long keptBytes(int requestBytes, long objectBytes) {
		boolean coordinates = descriptor().getFullMethodName().startsWith("v3");
		return objectBytes
				+ (coordinates ? COORDINATION_BYTES + 5L * requestBytes : MemoryAccount.arrayBytes(requestBytes));
	}

}
