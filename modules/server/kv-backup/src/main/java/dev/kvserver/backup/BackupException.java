package dev.kvserver.backup;

import org.jspecify.annotations.Nullable;

/** Thrown when backups cannot be read or written. The message is meant for users. */
public final class BackupException extends RuntimeException {

	private static final long serialVersionUID = 1L;

	private final Kind kind;

	/**
	 * Creates an exception.
	 * @param kind the kind of failure
	 * @param message what is wrong and what to do, without secrets and without a period
	 * at the end
	 * @param cause the cause, {@code null} for none
	 */
	public BackupException(Kind kind, String message, @Nullable Throwable cause) {
		super(message, cause);
		this.kind = kind;
	}

	/** Creates an exception of the kind {@link Kind#DAMAGED} without a cause. */
	public static BackupException damaged(String message) {
		return new BackupException(Kind.DAMAGED, message, null);
	}

	/** Creates an exception of the kind {@link Kind#INVALID} without a cause. */
	public static BackupException invalid(String message) {
		return new BackupException(Kind.INVALID, message, null);
	}

	/**
	 * Returns the kind of failure.
	 * @return the kind
	 */
	public Kind kind() {
		return this.kind;
	}

	/** The kinds of failure. */
	public enum Kind {

		/** The location does not respond, or fails with a transient error. */
		UNAVAILABLE,

		/** An object is missing, or does not have the content that was written. */
		DAMAGED,

		/**
		 * The request or the configuration is invalid, for example because the
		 * credentials are wrong, or a backup requires another release.
		 */
		INVALID

	}

}
