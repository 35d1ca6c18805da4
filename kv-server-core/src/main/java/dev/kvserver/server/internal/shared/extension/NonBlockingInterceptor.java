package dev.kvserver.server.internal.shared.extension;

import dev.kvserver.server.extension.KvServerInterceptor;

/** A built-in interceptor that never blocks, and may thus run on an event loop. */
public interface NonBlockingInterceptor extends KvServerInterceptor, KvBuiltInInterceptor {

	@Override
	default boolean isNonBlocking() {
		return true;
	}

}
