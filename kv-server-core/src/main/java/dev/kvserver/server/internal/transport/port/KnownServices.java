package dev.kvserver.server.internal.transport.port;

import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;

/**
 * The names of a port's services, and the errors for missing methods. Thread-safe.
 */
final class KnownServices {

	static final Status STARTING = Status.UNAVAILABLE.withDescription("the application is starting");

	private final Set<String> names = ConcurrentHashMap.newKeySet();

	/** Whether more services will be added later. */
	private volatile boolean expectsMore;

	/** Reports missing methods as unavailable until {@link #complete} is called. */
	void expectMore() {
		this.expectsMore = true;
	}

	/**
	 * Adds the remaining services.
	 * @param added the services
	 * @param methods called with each method of the added services
	 * @throws IllegalArgumentException if a service with the same name exists
	 */
	void complete(List<ServerServiceDefinition> added, Consumer<ServerMethodDefinition<?, ?>> methods) {
		for (ServerServiceDefinition service : added) {
			String name = service.getServiceDescriptor().getName();
			if (!this.names.add(name)) {
				throw new IllegalArgumentException("Two gRPC services of one name: " + name);
			}
			service.getMethods().forEach(methods);
		}
		this.expectsMore = false;
	}

	/**
	 * Returns the error for a method that does not exist, with grpc-go's message
	 * (etcd-contract section 3.2).
	 * @param path service and method, without the first slash
	 */
	Status missing(String path) {
		return this.expectsMore ? STARTING : Status.UNIMPLEMENTED.withDescription(describe(path));
	}

	private String describe(String path) {
		int slash = path.lastIndexOf('/');
		if (slash < 0) {
			return "malformed method name: \"/" + path + '"';
		}
		String service = path.substring(0, slash);
		String method = path.substring(slash + 1);
		return this.names.contains(service) ? "unknown method " + method + " for service " + service
				: "unknown service " + service;
	}

}
