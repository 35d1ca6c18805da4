package dev.kvserver.server.extension;

/**
 * Decides by its {@link KvEffect} whether a request of a client is executed. It is asked
 * for each request of etcd's services and of the console, however it arrives, and for
 * each watcher and each renewal of a lease. It is not asked for logins, health checks,
 * services of the application, and the embedded store. etcd's roles apply in addition.
 * <p>
 * For the console's overview, it is also asked whether the caller may make an
 * administrative read, and a read of all keys. A refusal only removes these parts from
 * the response.
 * <p>
 * In a Spring application, all beans of this type are asked, and
 * {@code SecurityContextHolder} has the caller. Without Spring, use
 * {@code KvInterceptors.guard}.
 */
@FunctionalInterface
public interface KvGuard {

	/**
	 * Judges a request. Called on the threads of {@link KvServerInterceptor}s, and may
	 * block. If it throws an exception, the call fails and the request is not executed.
	 * @param effect what the request can do; only valid during this call
	 * @return {@code false} to refuse it with {@code etcdserver: permission denied}
	 */
	boolean allows(KvEffect effect);

}
