package dev.kvserver.server.extension;

import java.util.Objects;

/**
 * Decides whether a client request is executed, based on the request's {@link KvEffect}.
 * The guard is called for each request to etcd's services or the console, regardless of
 * the protocol, and for each watcher and each lease renewal. It is not called for logins,
 * health checks, the application's own services, or the embedded store. etcd's roles
 * apply in addition.
 * <p>
 * While a stream is open, the guard is asked again from time to time about each of its
 * watchers, or about the election that it observes. If the guard then returns
 * {@code false}, the stream ends with UNAVAILABLE. If it throws an exception, the stream
 * stays open. These checks run on a thread of their own, in the call's gRPC context.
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
	 * {@link KvServerInterceptor}s, and may block unless the guard is
	 * {@linkplain #isNonBlocking() non-blocking}. If it throws an exception, the call
	 * fails and the request is not executed.
	 * @param effect what the request can do; only valid during this call
	 * @return {@code false} to reject the request with
	 * {@code etcdserver: permission denied}
	 */
	boolean allows(KvEffect effect);

	/**
	 * Whether this guard never blocks, so that it can run on the server's own threads
	 * instead of the pool. That saves two thread switches per request, but all clients
	 * wait while the guard runs. Called once, before the server accepts calls.
	 * <p>
	 * A non-blocking guard may use every method of {@link KvEffect}. Where the server has
	 * to wait for the user or for the keys of a lease, it calls the guard on the pool. It
	 * also does so if another guard may block.
	 * @return {@code false} unless overridden
	 * @see #nonBlocking(KvGuard)
	 */
	default boolean isNonBlocking() {
		return false;
	}

	/**
	 * Declares that a guard, such as a lambda, {@linkplain #isNonBlocking() never
	 * blocks}. If the result is a bean, declare its order on the bean method.
	 * @param guard decides without I/O, and without waiting for another thread
	 * @return a guard that makes the same decisions
	 */
	static KvGuard nonBlocking(KvGuard guard) {
		Objects.requireNonNull(guard, "guard");
		return new KvGuard() {

			@Override
			public boolean allows(KvEffect effect) {
				return guard.allows(effect);
			}

			@Override
			public boolean isNonBlocking() {
				return true;
			}

		};
	}

}
