package dev.kvserver.server.internal.shared.extension;

import io.grpc.ServerInterceptor;

/**
 * An interceptor of this project, which passes the responses of a watch on without
 * reading them. If a chain has only such interceptors, the responses keep the encoding
 * that their watchers share. Any other interceptor gets protobuf messages.
 */
public interface KvBuiltInInterceptor extends ServerInterceptor {

	/**
	 * Whether this interceptor passes calls to one of the application, which needs
	 * protobuf messages.
	 * @return {@code false} unless overridden
	 */
	default boolean needsMessages() {
		return false;
	}

}
