package dev.kvserver.spring.boot.server.properties;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

import dev.kvserver.server.options.PeerOptions;
import dev.kvserver.server.options.PortAddress;
import dev.kvserver.spring.boot.internal.settings.OptionsMapper;
import dev.kvserver.spring.boot.internal.settings.Setting;
import dev.kvserver.spring.boot.internal.settings.Treatment;
import dev.kvserver.spring.boot.internal.support.KvPropertyGroup;
import org.jspecify.annotations.Nullable;

import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.NestedConfigurationProperty;
import org.springframework.util.Assert;
import org.springframework.util.StringUtils;

/**
 * Configuration properties for the embedded server's cluster. The descriptions name the
 * corresponding etcd flags.
 */
@ConfigurationProperties("kv.cluster")
@Setting({ Treatment.NEEDED_FOR_IMPORT, Treatment.DEPLOYMENT_ONLY })
public class KvClusterProperties implements KvPropertyGroup {

	/**
	 * Members of a new cluster, including this one, each as 'name=URL' (etcd:
	 * --initial-cluster). The name is the 'kv.server.name' of the member. A cluster with
	 * more than one member requires the dependency 'kv-server-raft' and a data directory.
	 * When empty, the server is not part of a cluster.
	 */
	@Setting(Treatment.ORDINARY)
	private List<String> members = new ArrayList<>();

	/**
	 * Domain with DNS SRV records of the members (etcd: --discovery-srv), used instead of
	 * 'kv.cluster.members' at the first start. The services '_etcd-server-ssl._tcp' and
	 * '_etcd-server._tcp' are looked up. This member recognizes its own record by the
	 * host and port in 'kv.cluster.peer-urls'.
	 */
	@Setting(Treatment.ORDINARY)
	private @Nullable String discoverySrv;

	/**
	 * Suffix for the SRV service name that is looked up in 'kv.cluster.discovery-srv'
	 * (etcd: --discovery-srv-name). The suffix follows 'etcd-server-'.
	 */
	@Setting(Treatment.NAMES_DATA)
	private @Nullable String discoverySrvName;

	/**
	 * DNS name of the headless Service of a Kubernetes StatefulSet, used instead of
	 * 'kv.cluster.members'. The StatefulSet's pods are the members. They use port 2380 as
	 * the peer port and port 2381 for health probes. The peer port uses https if
	 * 'kv.cluster.tls.bundle' or 'kv.cluster.tls.auto' is set. Defaults to the pod's own
	 * Service if the application runs in a StatefulSet and has the dependency
	 * 'kv-server-raft'. This default does not apply if member addresses are configured in
	 * another way, or if the existing data belongs to a single server. An empty value
	 * also disables the default. Pods outside the StatefulSet, such as a Deployment's
	 * pods, become clients of the cluster.
	 */
	@Setting(Treatment.KEEPS_EMPTY)
	private @Nullable String service;

	/**
	 * Number of voting members, from 1 to 9. The voting members are the first pods of
	 * 'kv.cluster.service', or the first entries of 'kv.cluster.members'. Additional
	 * instances forward their calls to the members, have the same rights as members, and
	 * need no data directory. Defaults to 3 pods, or to all listed members. The autopilot
	 * applies a new size once all instances are configured with it.
	 */
	private @Nullable Integer size;

	/**
	 * Whether the cluster manages its membership automatically: it replaces members that
	 * have lost their data, and adjusts to 'kv.cluster.size'. When disabled, only clients
	 * change the membership, as in etcd, and all instances must be members.
	 */
	private boolean autopilot = true;

	/**
	 * Whether this member forms a new cluster, or joins an existing cluster to which it
	 * was added (etcd: --initial-cluster-state). Only used by a member that starts
	 * without data.
	 */
	private ClusterState state = ClusterState.NEW;

	/**
	 * Time without a heartbeat from the leader after which a new leader is elected (etcd:
	 * --election-timeout). Must be at least five heartbeat intervals, and the same for
	 * all members.
	 */
	private Duration electionTimeout = Duration.ofSeconds(1);

	/**
	 * Interval at which the leader sends heartbeats to the other members (etcd:
	 * --heartbeat-interval).
	 */
	private Duration heartbeatInterval = Duration.ofMillis(100);

	/**
	 * Whether a majority of the initial members is enough to form a new cluster, as in
	 * etcd. By default, all initial members must be running, since a missing member may
	 * have data. Requires 'autopilot=false'.
	 */
	private boolean startWithMajority;

	/**
	 * Maximum time to wait for a majority of the members during startup. The application
	 * only waits if it imports required configuration, or if its beans send requests
	 * during startup. The timeout applies to each of these two waits separately.
	 */
	private Duration startTimeout = Duration.ofMinutes(10);

	/**
	 * Number of log entries to keep for a member that is behind (etcd:
	 * --snapshot-catchup-entries). A member that needs older entries receives all data.
	 */
	private int catchUpEntries = 500_000;

	/**
	 * Interval at which this member's data is compared with the leader's (etcd:
	 * --corrupt-check-time). Use 0 to disable the check. If the data differs, the CORRUPT
	 * alarm is raised and the cluster rejects writes.
	 */
	private Duration corruptCheckInterval = Duration.ZERO;

	/**
	 * Name of the member that should continue alone after the cluster has permanently
	 * lost its majority (etcd: --force-new-cluster). That member keeps its data. Takes
	 * effect only once, and has no effect on an empty data directory. Remove this
	 * property when the cluster works again.
	 */
	@Setting(Treatment.ORDINARY)
	private @Nullable String forceNewCluster;

	/**
	 * Peer URLs of the member (etcd: --initial-advertise-peer-urls). They determine the
	 * member ID and appear in the member list. An existing data directory keeps the URLs
	 * that it was first started with, unless they were the default. Not used when
	 * 'kv.cluster.members' is set.
	 */
	@Setting(Treatment.ORDINARY)
	private List<String> peerUrls = List.of("http://localhost:2380");

	/**
	 * Addresses to listen on for other members (etcd: --listen-peer-urls), in the format
	 * of 'kv.server.listen.addresses'. When empty, members of a cluster listen on the
	 * host and port of their peer URL. Requires the dependency 'kv-server-raft'. Setting
	 * this property also allows you to add members to a single server that has a data
	 * directory. That server becomes a cluster member as soon as an added member starts.
	 */
	@Setting(Treatment.ORDINARY)
	private List<String> listenAddresses = new ArrayList<>();

	/**
	 * Secret that all members share. Must have at least 32 random characters, for example
	 * from 'openssl rand -base64 32'. With a secret, members use mutual TLS without
	 * certificate files, even if their URLs start with http. Cannot be combined with
	 * 'kv.cluster.tls'.
	 */
	@Setting({ Treatment.SECRET, Treatment.ENCRYPTION, Treatment.VERBATIM })
	private @Nullable String secret;

	/**
	 * Secret that is being replaced by 'kv.cluster.secret'. Members that only have the
	 * previous secret are still accepted. Remove this property when all members have the
	 * new secret.
	 */
	@Setting({ Treatment.SECRET, Treatment.ENCRYPTION, Treatment.VERBATIM })
	private @Nullable String previousSecret;

	/**
	 * Whether to start even if the peer port is unprotected. Anyone who connects to an
	 * unprotected peer port can read and change all data. Required if other machines can
	 * reach the unprotected port. Also required for a loopback address if client access
	 * is restricted by authentication or interceptors. If 'kv.cluster.secret' is set as
	 * well, members without a secret are still accepted.
	 */
	private boolean insecure;

	@NestedConfigurationProperty
	private final PeerTlsProperties tls = new PeerTlsProperties();

	/** Whether this pod uses the Service of a StatefulSet to which it does not belong. */
	private boolean outsider;

	public boolean usesOtherPods() {
		return this.outsider;
	}

	public void useOtherPods() {
		this.outsider = true;
	}

	/**
	 * Whether the member addresses are configured explicitly. This includes an empty
	 * {@code service}, which means that there are no other members.
	 */
	public boolean hasAddresses() {
		return this.service != null || !this.members.isEmpty() || StringUtils.hasText(this.discoverySrv)
				|| !this.peerUrls.equals(new KvClusterProperties().peerUrls);
	}

	/**
	 * Resolves the peer port's listen addresses. The argument specifies whether that port
	 * uses TLS.
	 */
	public List<PortAddress> portAddresses(boolean encrypted) {
		return ListenUrl.ofPeers(getListenAddresses(), encrypted);
	}

	public List<String> getMembers() {
		return this.members;
	}

	public void setMembers(List<String> members) {
		this.members = members;
	}

	public @Nullable String getDiscoverySrv() {
		return this.discoverySrv;
	}

	public void setDiscoverySrv(@Nullable String discoverySrv) {
		this.discoverySrv = discoverySrv;
	}

	public @Nullable String getDiscoverySrvName() {
		return this.discoverySrvName;
	}

	public void setDiscoverySrvName(@Nullable String discoverySrvName) {
		this.discoverySrvName = discoverySrvName;
	}

	public @Nullable String getService() {
		return this.service;
	}

	public void setService(@Nullable String service) {
		this.service = service;
	}

	public @Nullable Integer getSize() {
		return this.size;
	}

	public void setSize(@Nullable Integer size) {
		this.size = size;
	}

	public boolean isAutopilot() {
		return this.autopilot;
	}

	public void setAutopilot(boolean autopilot) {
		this.autopilot = autopilot;
	}

	public ClusterState getState() {
		return this.state;
	}

	public void setState(ClusterState state) {
		this.state = state;
	}

	public Duration getElectionTimeout() {
		return this.electionTimeout;
	}

	public void setElectionTimeout(Duration electionTimeout) {
		this.electionTimeout = electionTimeout;
	}

	public Duration getHeartbeatInterval() {
		return this.heartbeatInterval;
	}

	public void setHeartbeatInterval(Duration heartbeatInterval) {
		this.heartbeatInterval = heartbeatInterval;
	}

	public Duration getStartTimeout() {
		return this.startTimeout;
	}

	public void setStartTimeout(Duration startTimeout) {
		this.startTimeout = startTimeout;
	}

	public boolean isStartWithMajority() {
		return this.startWithMajority;
	}

	public void setStartWithMajority(boolean startWithMajority) {
		this.startWithMajority = startWithMajority;
	}

	public int getCatchUpEntries() {
		return this.catchUpEntries;
	}

	public void setCatchUpEntries(int catchUpEntries) {
		this.catchUpEntries = catchUpEntries;
	}

	public Duration getCorruptCheckInterval() {
		return this.corruptCheckInterval;
	}

	public void setCorruptCheckInterval(Duration corruptCheckInterval) {
		this.corruptCheckInterval = corruptCheckInterval;
	}

	public @Nullable String getForceNewCluster() {
		return this.forceNewCluster;
	}

	public void setForceNewCluster(@Nullable String forceNewCluster) {
		boolean none = !StringUtils.hasText(forceNewCluster) || "false".equalsIgnoreCase(forceNewCluster);
		this.forceNewCluster = none ? null : forceNewCluster;
	}

	public List<String> getPeerUrls() {
		return this.peerUrls;
	}

	public void setPeerUrls(List<String> peerUrls) {
		this.peerUrls = peerUrls;
	}

	public List<String> getListenAddresses() {
		return this.listenAddresses;
	}

	public void setListenAddresses(List<String> listenAddresses) {
		this.listenAddresses = listenAddresses;
	}

	public @Nullable String getSecret() {
		return this.secret;
	}

	public void setSecret(@Nullable String secret) {
		this.secret = StringUtils.hasText(secret) ? secret : null;
	}

	public @Nullable String getPreviousSecret() {
		return this.previousSecret;
	}

	public void setPreviousSecret(@Nullable String previousSecret) {
		this.previousSecret = StringUtils.hasText(previousSecret) ? previousSecret : null;
	}

	public boolean isInsecure() {
		return this.insecure;
	}

	public void setInsecure(boolean insecure) {
		this.insecure = insecure;
	}

	public PeerTlsProperties getTls() {
		return this.tls;
	}

	/**
	 * Returns the options of a member.
	 * @throws IllegalArgumentException if the initial members are invalid
	 */
	public PeerOptions.Builder peerOptions(Map<String, List<String>> initialMembers) {
		// To validate the heartbeat interval on its own, pair it with the shortest valid
		// election timeout. The configured election timeout is set afterward.
		return OptionsMapper.of("kv.cluster", PeerOptions.builder(initialMembers))
			.set("heartbeat-interval", this.heartbeatInterval,
					(options, interval) -> options.heartbeatInterval(interval)
						.electionTimeout(interval.multipliedBy(PeerOptions.MIN_HEARTBEATS_PER_ELECTION)))
			.set("election-timeout", this.electionTimeout, PeerOptions.Builder::electionTimeout)
			.set("state", this.state, (options, value) -> options.existing(value == ClusterState.EXISTING))
			.set("start-with-majority", this.startWithMajority, PeerOptions.Builder::startWithMajority)
			.set("start-timeout", this.startTimeout, (options, value) -> {
				Assert.isTrue(!value.isNegative(), "It must not be negative");
				return options;
			})
			.set("corrupt-check-interval", this.corruptCheckInterval, PeerOptions.Builder::corruptCheckInterval)
			.set("catch-up-entries", this.catchUpEntries, PeerOptions.Builder::catchUpEntries)
			.get();
	}

	/** State of the cluster at the first start of this member. */
	public enum ClusterState {

		/** A new cluster. */
		NEW,

		/** An existing cluster to which this member was added. */
		EXISTING

	}

}
