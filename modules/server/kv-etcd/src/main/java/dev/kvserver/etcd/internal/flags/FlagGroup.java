package dev.kvserver.etcd.internal.flags;

/** The sections of etcd's help, in order. */
public enum FlagGroup {

	/** Flags of the command itself, which are only described in its usage. */
	COMMAND("Command"),
	/** Settings that only the configuration file can contain. */
	FILE("File"),
	/** The member, its data and its ports. */
	MEMBER("Member"),
	/** Other members, and advertised URLs. */
	CLUSTERING("Clustering"),
	/** TLS, and restrictions for browsers. */
	SECURITY("Security"),
	/** Tokens and passwords. */
	AUTH("Auth"),
	/** Metrics and profiles. */
	PROFILING("Profiling and Monitoring"),
	/** The log. */
	LOGGING("Logging"),
	/** Distributed tracing. */
	TRACING("Distributed tracing"),
	/** Features that were experimental in older versions of etcd. */
	FEATURES("Features"),
	/** Flags that etcd does not have. */
	OWN("Only in KV Server"),

	/** Flags that can cause a loss of data. */
	UNSAFE("Unsafe feature");

	private final String title;

	FlagGroup(String title) {
		this.title = title;
	}

	/**
	 * The heading of the section.
	 * @return the heading without a colon
	 */
	public String title() {
		return this.title;
	}

}
