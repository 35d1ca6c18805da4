package dev.kvserver.client;

import org.jspecify.annotations.Nullable;

/**
 * No server could be reached, or the connection was lost before there was a response. It
 * is unknown whether a write was applied.
 */
public final class KvUnavailableException extends RuntimeException {

	private static final long serialVersionUID = 1L;

	KvUnavailableException(@Nullable String message, @Nullable Throwable cause) {
		super(message, cause);
	}

}
