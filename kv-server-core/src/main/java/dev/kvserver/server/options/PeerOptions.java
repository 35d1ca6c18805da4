package dev.kvserver.server.options;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

import org.jspecify.annotations.Nullable;

/**
 * The options of a member of a cluster, as etcd's flags for clustering.
 *
 * @param initialMembers the names and peer URLs of the initial members, including this
 * one
 * @param existing whether this member joins an existing cluster, to which it was added;
 * only used at the first start
 * @param startWithMajority whether a majority of the initial members forms a new cluster
 * if the others do not respond for two election timeouts. Otherwise, all of them must
 * respond. This is safer, since a missing one may have data that the others do not know
 * @param electionTimeout how long a member waits for a heartbeat before it starts an
 * election
 * @param heartbeatInterval how often the leader sends heartbeats
 * @param forceNewCluster whether to create a new cluster that only consists of this
 * member and its data
 * @param strictReconfigCheck whether to reject changes of members after which too few
 * members would be running
 * @param corruptCheckInterval how often the data of this member is compared with that of
 * the leader, 0 for never
 * @param initialCorruptCheck whether it is also compared when this member has started
 * @param snapshotEntries the number of log entries after which a snapshot is taken and
 * the log is truncated
 * @param catchUpEntries how many log entries the leader keeps for a member that is
 * behind. One that needs older entries receives the whole state, which takes longer
 * @param autopilot how the cluster changes its members by itself, {@code null} if only
 * clients change them, as in etcd
 */
public record PeerOptions(Map<String, List<String>> initialMembers, boolean existing, boolean startWithMajority,
		Duration electionTimeout, Duration heartbeatInterval, boolean forceNewCluster, boolean strictReconfigCheck,
		Duration corruptCheckInterval, boolean initialCorruptCheck, int snapshotEntries, int catchUpEntries,
		@Nullable AutopilotOptions autopilot) {

	/** The election timeout must be at least this many heartbeat intervals. */
	public static final int HEARTBEATS_PER_ELECTION_MIN = 5;

	private static final Duration ELECTION_TIMEOUT_MAX = Duration.ofSeconds(50);

	/**
	 * Checks all values, with etcd's limits.
	 */
	public PeerOptions {
		initialMembers = new TreeMap<>(initialMembers);
		initialMembers.replaceAll((name, urls) -> List.copyOf(urls));
		Checks.require(!initialMembers.isEmpty(), "initialMembers", initialMembers, "at least this member");
		Checks.require(electionTimeout.compareTo(ELECTION_TIMEOUT_MAX) <= 0, "electionTimeout", electionTimeout,
				"at most 50 s");
		Checks.require(!heartbeatInterval.isNegative() && !heartbeatInterval.isZero(), "heartbeatInterval",
				heartbeatInterval, "above 0");
		Checks.require(electionTimeout.compareTo(heartbeatInterval.multipliedBy(HEARTBEATS_PER_ELECTION_MIN)) >= 0,
				"electionTimeout", electionTimeout, "at least 5 heartbeat intervals");
		Checks.require(!corruptCheckInterval.isNegative(), "corruptCheckInterval", corruptCheckInterval, "at least 0");
		Checks.require(snapshotEntries > 0, "snapshotEntries", snapshotEntries, "above 0");
		Checks.require(catchUpEntries >= 0, "catchUpEntries", catchUpEntries, "at least 0");
	}

	/**
	 * Returns the same options, with or without forcing a new cluster.
	 * @param value the value for {@link #forceNewCluster()}
	 * @return the options
	 */
	public PeerOptions withForceNewCluster(boolean value) {
		return with(this.initialMembers, this.existing, value);
	}

	/**
	 * Returns the same options for a member that joins an existing cluster.
	 * @param members the value for {@link #initialMembers()}
	 * @return the options
	 */
	public PeerOptions joining(Map<String, List<String>> members) {
		return with(members, true, this.forceNewCluster);
	}

	private PeerOptions with(Map<String, List<String>> members, boolean joining, boolean forcing) {
		return new PeerOptions(members, joining, this.startWithMajority, this.electionTimeout, this.heartbeatInterval,
				forcing, this.strictReconfigCheck, this.corruptCheckInterval, this.initialCorruptCheck,
				this.snapshotEntries, this.catchUpEntries, this.autopilot);
	}

	/**
	 * Creates a builder with etcd's defaults, except that a new cluster needs all of its
	 * members.
	 * @param initialMembers the names and peer URLs of the initial members, including
	 * this one
	 * @return a new builder
	 */
	public static Builder builder(Map<String, List<String>> initialMembers) {
		return new Builder(initialMembers);
	}

	/** Collects options. Not thread-safe; {@link #build()} checks the values. */
	public static final class Builder {

		private final Map<String, List<String>> initialMembers;

		private boolean existing;

		private boolean startWithMajority;

		private Duration electionTimeout = Duration.ofSeconds(1);

		private Duration heartbeatInterval = Duration.ofMillis(100);

		private boolean forceNewCluster;

		private boolean strictReconfigCheck = true;

		private Duration corruptCheckInterval = Duration.ZERO;

		private boolean initialCorruptCheck;

		private int snapshotEntries = 10_000;

		private int catchUpEntries = 500_000;

		private @Nullable AutopilotOptions autopilot;

		private Builder(Map<String, List<String>> initialMembers) {
			this.initialMembers = initialMembers;
		}

		/** See {@link PeerOptions#existing()}. */
		public Builder existing(boolean value) {
			this.existing = value;
			return this;
		}

		/** See {@link PeerOptions#startWithMajority()}. */
		public Builder startWithMajority(boolean value) {
			this.startWithMajority = value;
			return this;
		}

		/** See {@link PeerOptions#electionTimeout()}. */
		public Builder electionTimeout(Duration value) {
			this.electionTimeout = value;
			return this;
		}

		/** See {@link PeerOptions#heartbeatInterval()}. */
		public Builder heartbeatInterval(Duration value) {
			this.heartbeatInterval = value;
			return this;
		}

		/** See {@link PeerOptions#forceNewCluster()}. */
		public Builder forceNewCluster(boolean value) {
			this.forceNewCluster = value;
			return this;
		}

		/** See {@link PeerOptions#strictReconfigCheck()}. */
		public Builder strictReconfigCheck(boolean value) {
			this.strictReconfigCheck = value;
			return this;
		}

		/** See {@link PeerOptions#corruptCheckInterval()}. */
		public Builder corruptCheckInterval(Duration value) {
			this.corruptCheckInterval = value;
			return this;
		}

		/** See {@link PeerOptions#initialCorruptCheck()}. */
		public Builder initialCorruptCheck(boolean value) {
			this.initialCorruptCheck = value;
			return this;
		}

		/** See {@link PeerOptions#snapshotEntries()}. */
		public Builder snapshotEntries(int value) {
			this.snapshotEntries = value;
			return this;
		}

		/** See {@link PeerOptions#catchUpEntries()}. */
		public Builder catchUpEntries(int value) {
			this.catchUpEntries = value;
			return this;
		}

		/** See {@link PeerOptions#autopilot()}. */
		public Builder autopilot(@Nullable AutopilotOptions value) {
			this.autopilot = value;
			return this;
		}

		/**
		 * Creates the options.
		 * @return the options
		 * @throws IllegalArgumentException naming the option and the value
		 */
		public PeerOptions build() {
			return new PeerOptions(this.initialMembers, this.existing, this.startWithMajority, this.electionTimeout,
					this.heartbeatInterval, this.forceNewCluster, this.strictReconfigCheck, this.corruptCheckInterval,
					this.initialCorruptCheck, this.snapshotEntries, this.catchUpEntries, this.autopilot);
		}

	}

}
