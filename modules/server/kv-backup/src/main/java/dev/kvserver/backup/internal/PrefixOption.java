package dev.kvserver.backup.internal;

/** A choice for the restore of a prefix. */
public enum PrefixOption {

	/** Changes nothing, and reports what a restore would do now. */
	DRY_RUN,

	/** Only creates keys that do not exist. Changes and deletes none. */
	ONLY_MISSING,

	/** Also restores counters, which can give out ids again. */
	COUNTERS

}
