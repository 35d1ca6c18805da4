package dev.kvserver.server.extension;

import io.grpc.ServerInterceptor;

/**
 * A gRPC interceptor for the calls that clients make to this server. Implement it to log,
 * measure or reject such calls. To allow or reject a request based on its keys, implement
 * a {@link KvGuard} instead.
 * <p>
 * In a Spring application, it is enough to declare the interceptor as a bean. The bean
 * sees each call to etcd's services, whether the call arrives over gRPC or through the
 * JSON gateway. It also sees calls to the application's own gRPC services, if those
 * services are on the client port. Unlike a global interceptor of Spring gRPC, it does
 * not see calls to services that the application runs on another gRPC server. No
 * interceptor sees what the application does through the embedded store.
 * <p>
 * Requests and responses are the protobuf messages that the gRPC method defines. The
 * interceptor may replace them. It should only wrap the call or the listener if it needs
 * the messages, since the server then has to parse each event for every watcher, and to
 * change threads more often.
 * <p>
 * An interceptor may block, since it runs on a pool of up to 200 threads and not on the
 * server's own threads. The listener that the interceptor returns may block as well, and
 * so may a {@code ServerCall} wrapper that the interceptor passes on. The events of one
 * call are delivered one at a time. Different calls run concurrently, so an interceptor
 * must be thread-safe. If 10,000 events wait for a thread, new calls fail with
 * {@code etcdserver: too many requests}.
 */
public interface KvServerInterceptor extends ServerInterceptor {

	/**
	 * Whether this interceptor never blocks, so that it can run on the server's own
	 * threads instead of the pool. That saves several thread switches per call. The
	 * server's threads serve the connections and apply the writes, so all clients wait
	 * while an interceptor runs on one of them.
	 * <p>
	 * The server still uses the pool for those steps of a call in which something else
	 * may block: another interceptor, a {@link KvGuard}, a {@link KvAuthenticator}, or a
	 * lookup that has to ask another instance.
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
