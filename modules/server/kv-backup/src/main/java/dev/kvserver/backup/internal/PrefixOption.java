package dev.kvserver.backup.internal;

/**
 * An option for restoring a prefix.
 */
public enum PrefixOption {

	/** Changes nothing, and reports what a restore would do now. */
	DRY_RUN,

	/** Only creates keys that do not exist. Never changes or deletes a key. */
	ONLY_MISSING,

	/** Also restores counters, which may then issue the same ids again. */
	COUNTERS

}
