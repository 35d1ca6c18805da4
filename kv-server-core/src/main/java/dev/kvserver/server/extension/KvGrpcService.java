package dev.kvserver.server.extension;

import io.grpc.ServerServiceDefinition;

/**
 * A gRPC service of the application on the client port, like etcd's
 * {@code ServiceRegister}. It may block, on the threads of {@link KvServerInterceptor}s.
 * Its callers are not authenticated. It must not have the name of a service of the
 * server.
 */
@FunctionalInterface
public interface KvGrpcService {

	/**
	 * Returns the service. Called when the port is opened.
	 * @return the definition, for example by {@code bindService()}
	 */
	ServerServiceDefinition definition();

}
