package dev.kvserver.server.options;

import java.time.Duration;
import java.util.List;

import dev.kvserver.api.EtcdException;
import dev.kvserver.server.internal.support.url.PeerUrls;
import org.jspecify.annotations.Nullable;

/**
 * The cluster that the server belongs to. At the first start, the ids of the cluster and
 * of its members are computed from the URLs and the token, as in etcd. Afterwards they
 * are kept in the data directory.
 *
 * @param peerUrls the member's peer URLs, at least one
 * @param token distinguishes clusters with the same URLs
 * @param port the port for other members; has no address by default, so that it is not
 * opened
 * @param peers the options of a member of a cluster, {@code null} for a single server.
 * Requires a port, a data directory and the module {@code kv-server-raft}
 * @param maxLearners the maximum number of learners, above which this member refuses to
 * add others while it leads. Default is 1
 * @param growth the options of the cluster of which a single server becomes the first
 * member when another one joins, {@code null} if it only lists added members. Requires
 * the same as {@code peers}
 * @param authAllowed whether clients may enable authentication. Set it to {@code false}
 * if anyone could bypass the users through {@code port}. Default is {@code true}, as in
 * etcd
 */
public record ClusterOptions(List<String> peerUrls, String token, PortOptions port, @Nullable PeerOptions peers,
		int maxLearners, @Nullable PeerOptions growth, boolean authAllowed) {

	private static final int LEARNERS_MAX = 1;

	private static final Duration ELECTION_TIMEOUT = Duration.ofSeconds(1);

	private static final PortOptions NOWHERE = PortOptions.builder().listenAddresses(List.of()).build();

	/** etcd's defaults, but without a port. */
	public static final ClusterOptions DEFAULTS = new ClusterOptions(List.of("http://localhost:2380"), "etcd-cluster");

	/**
	 * Checks the URLs.
	 */
	public ClusterOptions {
		try {
			peerUrls = List.copyOf(PeerUrls.parse(peerUrls));
		}
		catch (EtcdException ex) {
			throw new IllegalArgumentException(
					"peerUrls: " + peerUrls + " (expected: scheme, host and port, such as http://10.0.0.1:2380)", ex);
		}
	}

	/**
	 * Creates the options of a single server without a port for other members.
	 * @param peerUrls the member's peer URLs, at least one
	 * @param token distinguishes clusters with the same URLs
	 */
	public ClusterOptions(List<String> peerUrls, String token) {
		this(peerUrls, token, NOWHERE);
	}

	/**
	 * Creates the options of a single server with a port for other members.
	 * @param peerUrls the member's peer URLs, at least one
	 * @param token distinguishes clusters with the same URLs
	 * @param port the port
	 */
	public ClusterOptions(List<String> peerUrls, String token, PortOptions port) {
		this(peerUrls, token, port, null);
	}

	/**
	 * Creates the options of a member of a cluster.
	 * @param peerUrls the member's peer URLs, at least one
	 * @param token distinguishes clusters with the same URLs
	 * @param port the port for other members
	 * @param peers the options of the cluster, {@code null} for a single server
	 */
	public ClusterOptions(List<String> peerUrls, String token, PortOptions port, @Nullable PeerOptions peers) {
		this(peerUrls, token, port, peers, LEARNERS_MAX, null, true);
	}

	/**
	 * Returns the options of a single server after another member has joined.
	 * @return options with {@link #growth()} as {@link #peers()}
	 */
	public ClusterOptions grown() {
		return new ClusterOptions(this.peerUrls, this.token, this.port, this.growth, this.maxLearners, null,
				this.authAllowed);
	}

	/**
	 * Returns how long members wait for a heartbeat before they start an election.
	 * @return the timeout; 1 second for a single server
	 */
	public Duration electionTimeout() {
		return (this.peers != null) ? this.peers.electionTimeout() : ELECTION_TIMEOUT;
	}

	/**
	 * Returns the options of the autopilot.
	 * @return {@code null} for a single server, and for a cluster without autopilot
	 */
	public @Nullable AutopilotOptions autopilot() {
		return (this.peers != null) ? this.peers.autopilot() : null;
	}

	/** Returns a copy with other {@link #peers()}. */
	public ClusterOptions withPeers(@Nullable PeerOptions value) {
		return new ClusterOptions(this.peerUrls, this.token, this.port, value, this.maxLearners, this.growth,
				this.authAllowed);
	}

	/**
	 * Whether to reject changes of members after which too few members would be running.
	 * @return {@code true} for a single server
	 */
	public boolean strictReconfigCheck() {
		return this.peers == null || this.peers.strictReconfigCheck();
	}

	/**
	 * Returns the shortest time to live of leases: 1.5 election timeouts, rounded up, as
	 * in etcd.
	 * @return seconds
	 */
	public long leaseTtlMinSeconds() {
		return (3 * electionTimeout().toMillis() / 2 + 999) / 1_000;
	}

	/** Returns a copy with another {@link #maxLearners()}. */
	public ClusterOptions withMaxLearners(int value) {
		return new ClusterOptions(this.peerUrls, this.token, this.port, this.peers, value, this.growth,
				this.authAllowed);
	}

	/** Returns a copy with another {@link #growth()}. */
	public ClusterOptions withGrowth(@Nullable PeerOptions value) {
		return new ClusterOptions(this.peerUrls, this.token, this.port, this.peers, this.maxLearners, value,
				this.authAllowed);
	}

	/** Returns a copy with another {@link #authAllowed()}. */
	public ClusterOptions withAuthAllowed(boolean value) {
		return new ClusterOptions(this.peerUrls, this.token, this.port, this.peers, this.maxLearners, this.growth,
				value);
	}

}
