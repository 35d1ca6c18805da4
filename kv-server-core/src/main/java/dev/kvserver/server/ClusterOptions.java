package dev.kvserver.server;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.ServiceLoader;

import dev.kvserver.api.EtcdException;
import dev.kvserver.proto.etcdserverpb.Member;
import dev.kvserver.server.failure.MissingLibraryException;
import dev.kvserver.server.internal.replication.consensus.ConsensusProvider;
import dev.kvserver.server.internal.service.rpc.PeerUrls;
import dev.kvserver.server.internal.store.snapshot.DatabaseImport;
import dev.kvserver.server.internal.store.storage.DataDirectory;
import dev.kvserver.server.internal.store.storage.MemberIdentity;
import dev.kvserver.server.options.PeerOptions;
import dev.kvserver.server.options.PortOptions;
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
 */
public record ClusterOptions(List<String> peerUrls, String token, PortOptions port, @Nullable PeerOptions peers,
		int maxLearners, @Nullable PeerOptions growth) {

	private static final int LEARNERS_MAX = 1;

	private static final Duration ELECTION_TIMEOUT = Duration.ofSeconds(1);

	private static final PortOptions NOWHERE = PortOptions.builder().places(List.of()).build();

	/** etcd's defaults, but without a port. */
	public static final ClusterOptions DEFAULTS = new ClusterOptions(List.of(MemberIdentity.PEER_URL_DEFAULT),
			MemberIdentity.CLUSTER_TOKEN_DEFAULT);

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
		this(peerUrls, token, port, peers, LEARNERS_MAX, null);
	}

	/**
	 * Whether a data directory belongs to a member of a cluster that has formed. The
	 * initial members are not needed any more. Blocks on the disk.
	 * @param dataDirectory the directory, which may not exist
	 * @param walDirectory the directory of the log, {@code null} if it is in the data
	 * directory
	 * @return {@code true} if it belongs to a member of a cluster
	 */
	public static boolean isOfCluster(Path dataDirectory, @Nullable Path walDirectory) {
		return Files.isDirectory(DataOpener.ofCluster(dataDirectory, walDirectory))
				&& !isWaiting(dataDirectory, walDirectory);
	}

	/**
	 * Whether a data directory belongs to a single server. Blocks on the disk.
	 * @param dataDirectory the directory, which may not exist
	 * @param walDirectory the directory of the log, {@code null} if it is in the data
	 * directory
	 * @return {@code false} if it is new, or was used by a member of a cluster
	 */
	public static boolean isOfSingleServer(Path dataDirectory, @Nullable Path walDirectory) {
		return DataDirectory.isUsed(dataDirectory)
				&& !Files.isDirectory(DataOpener.ofCluster(dataDirectory, walDirectory));
	}

	/**
	 * Counts the voting members of the cluster to which an etcd belongs. Blocks on the
	 * disk.
	 * @param database the file {@code member/snap/db} in the data directory of the etcd
	 * @return the number, at least 1; also 1 if the file cannot be read
	 */
	public static int votersOfEtcd(Path database) {
		return DatabaseImport.voters(database);
	}

	/**
	 * Whether a data directory belongs to a member that still waits for the other initial
	 * members. Blocks on the disk.
	 * @param dataDirectory the directory, which may not exist
	 * @param walDirectory the directory of the log, {@code null} if it is in the data
	 * directory
	 * @return {@code true} if the initial members are still needed and can be changed
	 */
	public static boolean isWaiting(Path dataDirectory, @Nullable Path walDirectory) {
		Path directory = DataOpener.ofCluster(dataDirectory, walDirectory);
		return Files.isDirectory(directory)
				&& provider().map((provider) -> provider.isWaiting(directory)).orElse(false);
	}

	/**
	 * Whether the module {@code kv-server-raft} is on the class path.
	 * @return {@code true} if this server can be a member of a cluster
	 */
	public static boolean isSupported() {
		return provider().isPresent();
	}

	private static Optional<ConsensusProvider> provider() {
		return ServiceLoader.load(ConsensusProvider.class, ConsensusProvider.class.getClassLoader()).findFirst();
	}

	/**
	 * Returns the ids for a member without data.
	 * @return the ids
	 */
	MemberIdentity identity() {
		return (this.peers != null) ? MemberIdentity.of(this.peerUrls, this.peers.initialMembers().values(), this.token)
				: MemberIdentity.ofOnlyMember(this.peerUrls, this.token);
	}

	/**
	 * Loads the implementation of the consensus.
	 * @return a new provider, {@code null} for a single server that remains one
	 * @throws MissingLibraryException if there is none on the class path
	 */
	@Nullable ConsensusProvider consensus() {
		return (this.peers != null || this.growth != null) ? provider().orElseThrow(MissingLibraryException::ofCluster)
				: null;
	}

	/** Returns the options of a single server after another member has joined. */
	ClusterOptions grown() {
		return new ClusterOptions(this.peerUrls, this.token, this.port, this.growth, this.maxLearners, null);
	}

	/**
	 * Returns the initial members of a new cluster.
	 * @return the members with their ids, empty for a single server
	 */
	List<Member> firstMembers() {
		List<Member> members = new ArrayList<>();
		if (this.peers != null) {
			this.peers.initialMembers()
				.forEach((name,
						urls) -> members.add(Member.newBuilder()
							.setID(MemberIdentity.ofFirstMember(urls, this.token))
							.setName(name)
							.addAllPeerURLs(urls)
							.build()));
		}
		return members;
	}

	/** Returns how long members wait for a heartbeat before they start an election. */
	Duration electionTimeout() {
		return (this.peers != null) ? this.peers.electionTimeout() : ELECTION_TIMEOUT;
	}

	/**
	 * Whether to reject changes of members after which too few members would be running.
	 */
	boolean strictReconfigCheck() {
		return this.peers == null || this.peers.strictReconfigCheck();
	}

	/**
	 * Returns the shortest time to live of leases: 1.5 election timeouts, rounded up, as
	 * in etcd.
	 */
	long leaseTtlMinSeconds() {
		return (3 * electionTimeout().toMillis() / 2 + 999) / 1_000;
	}

}
