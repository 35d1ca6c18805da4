package dev.kvserver.etcd.internal.flags;

/** The effect of a flag of etcd in this server. */
public enum FlagEffect {

	/** The same as in etcd. */
	FULL(""),
	/** None, since it concerns etcd's database library. */
	OTHER_STORAGE("No effect, since this server uses another database."),
	/** None, since the batches consist of the writes that are waiting. */
	OWN_BATCHES("No effect, since this server has no fixed batches."),
	/** None, since the behavior is always enabled. */
	ALWAYS("No effect, since it is always enabled."),
	/** None, since the server does not have the feature. */
	NEVER("No effect.");

	private final String text;

	FlagEffect(String text) {
		this.text = text;
	}

	/**
	 * The description for the help.
	 * @return a sentence, empty for {@link #FULL}
	 */
	public String text() {
		return this.text;
	}

}
