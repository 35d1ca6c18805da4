package dev.kvserver.server.backup;

/** Why the restore of a prefix, or an undo, leaves a key as it is. */
public enum SkipReason {

	/** The key is or was that of a client that holds something, or waits for it. */
	LOCK("lock or election"),

	/** The key is on another lease than it was, which its client may renew. */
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
