package dev.kvserver.spring.config.internal;

import org.jspecify.annotations.Nullable;

/**
 * Thrown when the server is unavailable. Ignored for optional locations.
 */
final class MissingConfigException extends KvConfigException {

	private static final long serialVersionUID = 1L;

	MissingConfigException(String message, String action, @Nullable Throwable cause) {
		super(message, action, cause);
	}

}
