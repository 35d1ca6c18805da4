package dev.kvserver.server.internal.shared.backup;

/**
 * Why a prefix restore or an undo leaves a key as it is.
 */
public enum SkipReason {

	/** The key belongs or belonged to a lock or an election. */
	LOCK("lock or election"),

	/** The key belongs to a counter, which would issue the same ids again. */
	COUNTER("counter"),

	/** The key belongs to a web session, whose logout must not be undone. */
	SESSION("session"),

	/** The key is now attached to a different lease, which a client may be renewing. */
	HELD("held by a client"),

	/** The earlier value has expired. */
	EXPIRED("expired"),

	/** The key exists, and only missing keys are being restored. */
	EXISTS("not missing"),

	/** Somebody has written or deleted the key after it was compared. */
	CHANGED("changed meanwhile");

	private final String text;

	SkipReason(String text) {
		this.text = text;
	}

	/**
	 * Returns the reason as users see it.
	 * @return a few words in lower case
	 */
	public String text() {
		return this.text;
	}

}
