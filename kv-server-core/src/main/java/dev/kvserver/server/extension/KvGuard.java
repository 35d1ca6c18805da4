package dev.kvserver.server.extension;

/**
 * Decides whether a client request is executed, based on the request's {@link KvEffect}.
 * The guard is called for each request to etcd's services or the console, regardless of
 * the protocol, and for each watcher and each lease renewal. It is not called for logins,
 * health checks, the application's own services, or the embedded store. etcd's roles
 * apply in addition.
 * <p>
 * When the console's overview is requested, the guard is asked two more questions:
 * whether the caller may perform an administrative read, and whether the caller may read
 * all keys. If the guard denies either, the corresponding part is omitted from the
 * response, but the request does not fail.
 * <p>
 * In a Spring application, all beans of this type are called, and
 * {@code SecurityContextHolder} holds the caller. Without Spring, use
 * {@code KvInterceptors.guard}.
 */
@FunctionalInterface
public interface KvGuard {

	/**
	 * Decides whether to allow a request. Called on the threads of
	 * {@link KvServerInterceptor}s, and may block. If it throws an exception, the call
	 * fails and the request is not executed.
	 * @param effect what the request can do; only valid during this call
	 * @return {@code false} to reject the request with
	 * {@code etcdserver: permission denied}
	 */
	boolean allows(KvEffect effect);

}
