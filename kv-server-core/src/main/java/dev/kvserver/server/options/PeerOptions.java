package dev.kvserver.server.options;

import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;

import dev.kvserver.api.KvOptions;
import dev.kvserver.api.internal.Checks;
import org.jspecify.annotations.Nullable;

/**
 * The options of a cluster member, which correspond to etcd's clustering flags.
 */
public final class PeerOptions extends KvOptions<PeerOptions.Builder> {

	/** The election timeout must be at least this many heartbeat intervals. */
	public static final int MIN_HEARTBEATS_PER_ELECTION = 5;

	private static final Duration MAX_ELECTION_TIMEOUT = Duration.ofSeconds(50);

	private PeerOptions(Builder builder) {
		super(builder);
		Checks.require(!initialMembers().isEmpty(), "initialMembers", initialMembers(), "at least this member");
		Checks.require(electionTimeout().compareTo(MAX_ELECTION_TIMEOUT) <= 0, "electionTimeout", electionTimeout(),
				"at most 50 s");
		Checks.require(!heartbeatInterval().isNegative() && !heartbeatInterval().isZero(), "heartbeatInterval",
				heartbeatInterval(), "above 0");
		Checks.require(electionTimeout().compareTo(heartbeatInterval().multipliedBy(MIN_HEARTBEATS_PER_ELECTION)) >= 0,
				"electionTimeout", electionTimeout(), "at least 5 heartbeat intervals");
		Checks.require(!corruptCheckInterval().isNegative(), "corruptCheckInterval", corruptCheckInterval(),
				"at least 0");
		Checks.require(snapshotEntries() > 0, "snapshotEntries", snapshotEntries(), "above 0");
		Checks.require(catchUpEntries() >= 0, "catchUpEntries", catchUpEntries(), "at least 0");
	}

	/** Returns a builder with the defaults, for the given {@link #initialMembers()}. */
	public static Builder builder(Map<String, List<String>> initialMembers) {
		return new Builder(initialMembers);
	}

	/** The names and peer URLs of the initial members, including this one. */
	public Map<String, List<String>> initialMembers() {
		return this.values.initialMembers;
	}

	/**
	 * Whether this member joins an existing cluster to which it has already been added.
	 * The setting only applies if the member starts without data.
	 */
	public boolean existing() {
		return this.values.existing;
	}

	/**
	 * Whether a majority of the initial members forms a new cluster if the others do not
	 * respond for two election timeouts. Otherwise, all initial members must respond.
	 * Waiting for all of them is safer, since a missing member may have data that the
	 * others lack.
	 */
	public boolean startWithMajority() {
		return this.values.startWithMajority;
	}

	/** How long a member waits for a heartbeat before it starts an election. */
	public Duration electionTimeout() {
		return this.values.electionTimeout;
	}

	/** How often the leader sends heartbeats. */
	public Duration heartbeatInterval() {
		return this.values.heartbeatInterval;
	}

	/** Whether to create a new cluster that only consists of this member and its data. */
	public boolean forceNewCluster() {
		return this.values.forceNewCluster;
	}

	/**
	 * Whether to reject membership changes that would leave too few running members.
	 */
	public boolean strictReconfigCheck() {
		return this.values.strictReconfigCheck;
	}

	/**
	 * How often this member's data is compared with the leader's, 0 for never.
	 */
	public Duration corruptCheckInterval() {
		return this.values.corruptCheckInterval;
	}

	/** Whether this member's data is also compared with the leader's after startup. */
	public boolean initialCorruptCheck() {
		return this.values.initialCorruptCheck;
	}

	/**
	 * The number of log entries after which a snapshot is taken and the log is truncated.
	 * That also happens after 32 MiB of entries.
	 */
	public int snapshotEntries() {
		return this.values.snapshotEntries;
	}

	/**
	 * How many log entries the leader keeps for a member that is behind. A member that
	 * needs older entries receives the whole state, which takes longer. The leader keeps
	 * no more than 256 MiB, and less if its disk is short.
	 */
	public int catchUpEntries() {
		return this.values.catchUpEntries;
	}

	/**
	 * How the cluster manages its membership automatically; {@code null} if only clients
	 * change the membership, as in etcd.
	 */
	public @Nullable AutopilotOptions autopilot() {
		return this.values.autopilot;
	}

	/**
	 * Returns a copy of these options for a member that joins an existing cluster.
	 * @param members the value for {@link #initialMembers()}
	 * @return the options
	 */
	public PeerOptions joining(Map<String, List<String>> members) {
		return toBuilder().initialMembers(members).existing(true).build();
	}

	@Override
	protected List<?> namesAndValues() {
		return Arrays.asList("initialMembers", initialMembers(), "existing", existing(), "startWithMajority",
				startWithMajority(), "electionTimeout", electionTimeout(), "heartbeatInterval", heartbeatInterval(),
				"forceNewCluster", forceNewCluster(), "strictReconfigCheck", strictReconfigCheck(),
				"corruptCheckInterval", corruptCheckInterval(), "initialCorruptCheck", initialCorruptCheck(),
				"snapshotEntries", snapshotEntries(), "catchUpEntries", catchUpEntries(), "autopilot", autopilot());
	}

	/** Collects the settings. Not thread-safe; {@link #build()} checks the values. */
	public static final class Builder extends KvOptions.AbstractBuilder {

		private Map<String, List<String>> initialMembers;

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
			this.initialMembers = OptionValues.copy(initialMembers);
		}

		/** Sets {@link PeerOptions#initialMembers()}. */
		public Builder initialMembers(Map<String, List<String>> value) {
			this.initialMembers = OptionValues.copy(value);
			return this;
		}

		/** Sets {@link PeerOptions#existing()}. */
		public Builder existing(boolean value) {
			this.existing = value;
			return this;
		}

		/** Sets {@link PeerOptions#startWithMajority()}. */
		public Builder startWithMajority(boolean value) {
			this.startWithMajority = value;
			return this;
		}

		/** Sets {@link PeerOptions#electionTimeout()}. */
		public Builder electionTimeout(Duration value) {
			this.electionTimeout = value;
			return this;
		}

		/** Sets {@link PeerOptions#heartbeatInterval()}. */
		public Builder heartbeatInterval(Duration value) {
			this.heartbeatInterval = value;
			return this;
		}

		/** Sets {@link PeerOptions#forceNewCluster()}. */
		public Builder forceNewCluster(boolean value) {
			this.forceNewCluster = value;
			return this;
		}

		/** Sets {@link PeerOptions#strictReconfigCheck()}. */
		public Builder strictReconfigCheck(boolean value) {
			this.strictReconfigCheck = value;
			return this;
		}

		/** Sets {@link PeerOptions#corruptCheckInterval()}. */
		public Builder corruptCheckInterval(Duration value) {
			this.corruptCheckInterval = value;
			return this;
		}

		/** Sets {@link PeerOptions#initialCorruptCheck()}. */
		public Builder initialCorruptCheck(boolean value) {
			this.initialCorruptCheck = value;
			return this;
		}

		/** Sets {@link PeerOptions#snapshotEntries()}. */
		public Builder snapshotEntries(int value) {
			this.snapshotEntries = value;
			return this;
		}

		/** Sets {@link PeerOptions#catchUpEntries()}. */
		public Builder catchUpEntries(int value) {
			this.catchUpEntries = value;
			return this;
		}

		/** Sets {@link PeerOptions#autopilot()}. */
		public Builder autopilot(@Nullable AutopilotOptions value) {
			this.autopilot = value;
			return this;
		}

		@Override
		public PeerOptions build() {
			return new PeerOptions(this);
		}

	}

}
