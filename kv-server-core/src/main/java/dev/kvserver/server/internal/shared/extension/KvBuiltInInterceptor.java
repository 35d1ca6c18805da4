package dev.kvserver.server.internal.shared.extension;

import io.grpc.ServerInterceptor;

/**
 * A built-in interceptor that passes on watch responses without reading them. If all
 * interceptors in a chain are built-in, the responses stay in the encoded form that their
 * watchers share. Any other interceptor receives protobuf messages.
 */
public interface KvBuiltInInterceptor extends ServerInterceptor {

	/**
	 * Whether this interceptor delegates to an application's interceptor, which needs
	 * protobuf messages.
	 * @return {@code false} unless overridden
	 */
	default boolean needsMessages() {
		return false;
	}

	/**
	 * Whether an interceptor shows responses to the application's code.
	 * @param interceptor an interceptor of any type
	 * @return {@code false} only if it is built-in and needs no messages
	 */
	static boolean readsResponses(ServerInterceptor interceptor) {
		return !(interceptor instanceof KvBuiltInInterceptor own) || own.needsMessages();
	}

}
