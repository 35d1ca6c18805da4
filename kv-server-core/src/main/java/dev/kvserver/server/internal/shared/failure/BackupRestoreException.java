package dev.kvserver.server.internal.shared.failure;

import org.jspecify.annotations.Nullable;

import dev.kvserver.server.failure.RestoreException;

/** Thrown if a server without data cannot restore its newest backup. */
public final class BackupRestoreException extends RestoreException {

	private static final long serialVersionUID = 1L;

	public BackupRestoreException(String message, @Nullable Throwable cause) {
		super(message, cause);
	}

}
