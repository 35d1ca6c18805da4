package dev.kvserver.server.internal.transport.port;

import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

import com.google.common.base.Suppliers;
import dev.kvserver.server.internal.support.metrics.CallMetrics;
import io.grpc.MethodDescriptor;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import org.jspecify.annotations.Nullable;

/**
 * The gRPC methods of a port. Thread-safe.
 */
final class GrpcMethods {

	private final Map<String, Supplier<GrpcMethod<?, ?>>> byPath = new ConcurrentHashMap<>();

	private final KnownServices services = new KnownServices();

	private final CallMetrics calls;

	/**
	 * Collects the methods of the given services.
	 * @param services the services, including their interceptors
	 * @param calls the metrics of all calls
	 * @throws IllegalArgumentException if two services have the same name
	 */
	GrpcMethods(List<ServerServiceDefinition> services, CallMetrics calls) {
		this.calls = calls;
		complete(services);
	}

	void expectMore() {
		this.services.expectMore();
	}

	void complete(List<ServerServiceDefinition> added) {
		this.services.complete(added, this::add);
	}

	/**
	 * Registers the method's metrics immediately, but loads its protobuf descriptors
	 * lazily on the first call.
	 */
	private void add(ServerMethodDefinition<?, ?> method) {
		MethodDescriptor<?, ?> descriptor = method.getMethodDescriptor();
		CallCounters counters = CallCounters.of(this.calls, descriptor);
		this.byPath.put('/' + descriptor.getFullMethodName(),
				Suppliers.<GrpcMethod<?, ?>>memoize(() -> new GrpcMethod<>(method, counters,
						MessageSizeEstimator.of(descriptor.getRequestMarshaller())))::get);
	}

	/** Returns the method for a path, or {@code null} if there is none. */
	@Nullable GrpcMethod<?, ?> find(String path) {
		Supplier<GrpcMethod<?, ?>> method = this.byPath.get(path);
		return (method != null) ? method.get() : null;
	}

	/** Returns the error for a method that does not exist, with grpc-go's message. */
	Status missing(String path) {
		Status status = path.startsWith("/") ? this.services.missing(path.substring(1))
				: Status.UNIMPLEMENTED.withDescription("malformed method name: " + HeaderText.quoted(path));
		// The method may have been added since the lookup.
		return this.byPath.containsKey(path) ? KnownServices.STARTING : status;
	}

	CallMetrics calls() {
		return this.calls;
	}

}
