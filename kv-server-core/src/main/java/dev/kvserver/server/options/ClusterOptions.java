package dev.kvserver.server.options;

import java.time.Duration;
import java.util.Arrays;
import java.util.List;

import dev.kvserver.api.EtcdException;
import dev.kvserver.api.KvOptions;
import dev.kvserver.server.internal.shared.flags.EtcdUrl;
import org.jspecify.annotations.Nullable;

/**
 * The cluster that the server belongs to. At the first startup, the ids of the cluster
 * and of its members are computed from the URLs and the token, as in etcd. Afterwards
 * they are kept in the data directory.
 */
public final class ClusterOptions extends KvOptions<ClusterOptions.Builder> {

	private static final Duration ELECTION_TIMEOUT = Duration.ofSeconds(1);

	private static final PortOptions NOWHERE = PortOptions.builder().listenAddresses(List.of()).build();

	/** etcd's defaults, except that no peer port is opened. */
	public static final ClusterOptions DEFAULTS = builder().build();

	private ClusterOptions(Builder builder) {
		super(builder);
		try {
			this.values.peerUrls = List.copyOf(EtcdUrl.ofMember(peerUrls()));
		}
		catch (EtcdException ex) {
			throw new IllegalArgumentException(
					"peerUrls: " + peerUrls() + " (expected: scheme, host and port, such as http://10.0.0.1:2380)", ex);
		}
	}

	/** Returns a builder with the defaults. */
	public static Builder builder() {
		return new Builder();
	}

	/** The member's peer URLs, at least one. */
	public List<String> peerUrls() {
		return this.values.peerUrls;
	}

	/** Distinguishes clusters with the same URLs. */
	public String token() {
		return this.values.token;
	}

	/**
	 * The peer port, to which other members connect. By default it has no address and is
	 * therefore not opened.
	 */
	public PortOptions port() {
		return this.values.port;
	}

	/**
	 * The options for running as a cluster member; {@code null} for a single server. A
	 * cluster member requires a peer port, a data directory and the module
	 * {@code kv-server-raft}.
	 */
	public @Nullable PeerOptions peers() {
		return this.values.peers;
	}

	/**
	 * The maximum number of learners. While this member is the leader, it rejects
	 * requests that would exceed this number. Default is 1.
	 */
	public int maxLearners() {
		return this.values.maxLearners;
	}

	/**
	 * The options that a single server switches to when a second member joins it. With
	 * {@code null}, the server remains a single server, and added members only appear in
	 * its member list. Has the same requirements as {@link #peers()}.
	 */
	public @Nullable PeerOptions growth() {
		return this.values.growth;
	}

	/**
	 * Whether clients may enable authentication. Set it to {@code false} if anyone could
	 * bypass authentication through the peer port, {@link #port()}. Default is
	 * {@code true}, as in etcd.
	 */
	public boolean authAllowed() {
		return this.values.authAllowed;
	}

	/** Whether this server is a cluster member, can become one, or has a peer port. */
	public boolean hasPeers() {
		return peers() != null || growth() != null || !port().listenAddresses().isEmpty();
	}

	/**
	 * Returns the options that a single server uses after a second member has joined.
	 * @return a copy in which {@link #peers()} is set to the value of {@link #growth()}
	 */
	public ClusterOptions grown() {
		return toBuilder().peers(growth()).growth(null).build();
	}

	/**
	 * Returns how long members wait for a heartbeat before they start an election.
	 * @return the timeout; 1 second for a single server
	 */
	public Duration electionTimeout() {
		return (peers() != null) ? peers().electionTimeout() : ELECTION_TIMEOUT;
	}

	/**
	 * Returns the options of the autopilot.
	 * @return {@code null} for a single server, and for a cluster without autopilot
	 */
	public @Nullable AutopilotOptions autopilot() {
		return (peers() != null) ? peers().autopilot() : null;
	}

	/**
	 * Whether to reject membership changes that would leave too few running members.
	 * @return {@code true} for a single server
	 */
	public boolean strictReconfigCheck() {
		return peers() == null || peers().strictReconfigCheck();
	}

	/**
	 * Returns the minimum lease TTL: 1.5 election timeouts, rounded up, as in etcd.
	 * @return the TTL in seconds
	 */
	public long minLeaseTtlSeconds() {
		return (3 * electionTimeout().toMillis() / 2 + 999) / 1_000;
	}

	@Override
	protected List<?> namesAndValues() {
		return Arrays.asList("peerUrls", peerUrls(), "token", token(), "port", port(), "peers", peers(), "maxLearners",
				maxLearners(), "growth", growth(), "authAllowed", authAllowed());
	}

	/** Collects the settings. Not thread-safe; {@link #build()} checks the values. */
	public static final class Builder extends KvOptions.AbstractBuilder {

		private List<String> peerUrls = List.of("http://localhost:2380");

		private String token = "etcd-cluster";

		private PortOptions port = NOWHERE;

		private @Nullable PeerOptions peers;

		private int maxLearners = 1;

		private @Nullable PeerOptions growth;

		private boolean authAllowed = true;

		private Builder() {
		}

		/** Sets {@link ClusterOptions#peerUrls()}. */
		public Builder peerUrls(List<String> value) {
			this.peerUrls = List.copyOf(value);
			return this;
		}

		/** Sets {@link ClusterOptions#token()}. */
		public Builder token(String value) {
			this.token = value;
			return this;
		}

		/** Sets {@link ClusterOptions#port()}. */
		public Builder port(PortOptions value) {
			this.port = value;
			return this;
		}

		/** Sets {@link ClusterOptions#peers()}. */
		public Builder peers(@Nullable PeerOptions value) {
			this.peers = value;
			return this;
		}

		/** Sets {@link ClusterOptions#maxLearners()}. */
		public Builder maxLearners(int value) {
			this.maxLearners = value;
			return this;
		}

		/** Sets {@link ClusterOptions#growth()}. */
		public Builder growth(@Nullable PeerOptions value) {
			this.growth = value;
			return this;
		}

		/** Sets {@link ClusterOptions#authAllowed()}. */
		public Builder authAllowed(boolean value) {
			this.authAllowed = value;
			return this;
		}

		@Override
		public ClusterOptions build() {
			return new ClusterOptions(this);
		}

	}

}
