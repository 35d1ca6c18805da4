package dev.kvserver.server.extension;

import io.grpc.ServerInterceptor;

/**
 * An interceptor that is meant for this server. In a Spring application, such a bean
 * guards etcd's services on every way in, and all services of the client port, but no
 * other gRPC service of the application. Like any interceptor, it may block: like the
 * calls of its listeners and of the {@code ServerCall} that it passes on, it runs on a
 * pool of up to 200 threads, one event of a call at a time. If 10,000 events wait for a
 * thread, new calls fail with {@code etcdserver: too many requests}.
 */
public interface KvServerInterceptor extends ServerInterceptor {

	/**
	 * Whether this interceptor asks to be called on the threads of the server, which
	 * saves several changes of the thread for each call. These are event loops and the
	 * thread that applies writes, so all clients wait while it runs. It only has an
	 * effect if all interceptors ask for it and there is no {@link KvAuthenticator}. The
	 * methods LeaseRevoke and LeaseTimeToLive always use the pool.
	 * @return {@code false} unless overridden
	 */
	default boolean isNonBlocking() {
		return false;
	}

	/**
	 * Whether an interceptor needs threads on which it may block.
	 * @param interceptor an interceptor of any type
	 * @return {@code false} only if it is {@linkplain #isNonBlocking() non-blocking}
	 */
	static boolean mayBlock(ServerInterceptor interceptor) {
		return !(interceptor instanceof KvServerInterceptor own && own.isNonBlocking());
	}

}
