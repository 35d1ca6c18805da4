package dev.kvserver.etcd.internal.log;

import dev.kvserver.server.internal.shared.flags.FlagException;

/** Thrown for an invalid log level, for which etcd panics. */
public final class LogLevelException extends FlagException {

	private static final long serialVersionUID = 1L;

	public LogLevelException(String message) {
		super(message);
	}

}
