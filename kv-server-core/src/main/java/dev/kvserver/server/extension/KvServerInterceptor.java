package dev.kvserver.server.extension;

import io.grpc.ServerInterceptor;

/**
 * An interceptor for all calls on the client port: those of etcd's services, over gRPC
 * and the JSON gateway, and those of {@link KvGrpcService}s. This is a separate type so
 * that interceptors for other gRPC servers of the application are not applied to etcd's
 * clients. It may block: like the calls of its listeners and of the {@code ServerCall}
 * that it passes on, it runs on a pool of up to 200 threads, one event of a call at a
 * time. If 10,000 events wait for a thread, new calls fail with
 * {@code etcdserver: too many requests}.
 */
public interface KvServerInterceptor extends ServerInterceptor {

	/**
	 * Whether this interceptor asks to be called on the threads of the server, which
	 * saves several changes of the thread for each call. These are event loops and the
	 * thread that applies writes, so all clients wait while it runs. It only has an
	 * effect if all interceptors ask for it and there is no {@link KvAuthenticator}.
	 * @return {@code false} unless overridden
	 */
	default boolean isNonBlocking() {
		return false;
	}

}
