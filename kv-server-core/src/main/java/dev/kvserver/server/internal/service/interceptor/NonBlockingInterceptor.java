package dev.kvserver.server.internal.service.interceptor;

import dev.kvserver.server.extension.KvServerInterceptor;

/** An interceptor that may be called on the threads of the server. */
@FunctionalInterface
public interface NonBlockingInterceptor extends KvServerInterceptor {

	@Override
	default boolean isNonBlocking() {
		return true;
	}

}
