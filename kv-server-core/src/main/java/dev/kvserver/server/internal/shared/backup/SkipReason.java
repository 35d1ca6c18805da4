package dev.kvserver.server.internal.shared.backup;

/** Why the restore of a prefix, or an undo, leaves a key as it is. */
public enum SkipReason {

	/** The key belongs or belonged to a lock or an election. */
	LOCK("lock or election"),

	/** The earlier state would give out ids a second time. */
	COUNTER("counter"),

	/** The key is now attached to a different lease, which a client may be renewing. */
	HELD("held by a client"),

	/** The time to live of the earlier value is over. */
	EXPIRED("expired"),

	/** Only missing keys were asked for. */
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
