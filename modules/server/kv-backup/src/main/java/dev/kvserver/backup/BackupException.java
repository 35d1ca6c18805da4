package dev.kvserver.backup;

import org.jspecify.annotations.Nullable;

import dev.kvserver.api.KvSpi;
import dev.kvserver.api.internal.format.UnsupportedFormatException;

/** Thrown when backups cannot be read or written. The message is meant for users. */
@KvSpi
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

	static BackupException damaged(String message) {
		return new BackupException(Kind.DAMAGED, message, null);
	}

	static BackupException invalid(String message) {
		return new BackupException(Kind.INVALID, message, null);
	}

	static BackupException unsupported(UnsupportedFormatException cause) {
		return new BackupException(Kind.INVALID, String.valueOf(cause.getMessage()).replaceFirst("\\.$", ""), cause);
	}

	/**
	 * Returns the kind of failure.
	 * @return the kind
	 */
	public Kind kind() {
		return this.kind;
	}

	/** Returns this exception if it reports damage, and throws it otherwise. */
	BackupException requireDamage() {
		if (this.kind != Kind.DAMAGED) {
			throw this;
		}
		return this;
	}

	/** The kinds of failure. */
	public enum Kind {

		/** The location does not respond, or fails with a transient error. */
		UNAVAILABLE,

		/** An object is missing, or does not have the content that was written. */
		DAMAGED,

		/**
		 * The request or the configuration cannot work, such as with wrong credentials,
		 * or a backup needs another release.
		 */
		INVALID

	}

}
