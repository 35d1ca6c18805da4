package dev.kvserver.etcd.internal.flags;

import dev.kvserver.server.internal.shared.flags.FlagException;

/**
 * Thrown for an invalid URL in the configuration file, which etcd prints directly instead
 * of logging it.
 */
public final class ConfigUrlException extends FlagException {

	private static final long serialVersionUID = 1L;

	public ConfigUrlException(String message) {
		super(message);
	}

}
