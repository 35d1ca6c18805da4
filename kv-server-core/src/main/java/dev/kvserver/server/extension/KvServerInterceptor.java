package dev.kvserver.server.extension;

import io.grpc.ServerInterceptor;

/**
 * A gRPC interceptor for the calls that clients make to this server. Implement it to log,
 * measure or refuse such calls. To decide by the keys of a request, implement a
 * {@link KvGuard} instead.
 * <p>
 * In a Spring application, it is enough to declare the interceptor as a bean. The bean
 * sees each call of etcd's services, whether the call arrives over gRPC or through the
 * JSON gateway. It also sees the calls of the application's own gRPC services, if the
 * client port serves them. Unlike a global interceptor of Spring gRPC, it does not see
 * the calls of the application's services on another gRPC server. No interceptor sees
 * what the application does through the embedded store.
 * <p>
 * Requests and responses are the protobuf messages of their method, and the interceptor
 * may replace them.
 * <p>
 * An interceptor may block, since it runs on a pool of up to 200 threads and not on the
 * threads of the server. The same holds for the listener that it returns, and for a
 * {@code ServerCall} that it wraps and passes on. The events of one call are delivered
 * one at a time. Different calls run concurrently, so an interceptor must be thread-safe.
 * If 10,000 events wait for a thread, new calls fail with
 * {@code etcdserver: too many requests}.
 */
public interface KvServerInterceptor extends ServerInterceptor {

	/**
	 * Whether this interceptor never blocks, so that the server may call it on its own
	 * threads instead of the pool. That saves several changes of the thread for each
	 * call. The server's threads serve the connections and apply the writes, so all
	 * clients wait while such an interceptor runs.
	 * <p>
	 * The server still uses the pool if another interceptor may block, or if there is a
	 * {@link KvAuthenticator}. It always uses the pool for the methods LeaseRevoke and
	 * LeaseTimeToLive.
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
