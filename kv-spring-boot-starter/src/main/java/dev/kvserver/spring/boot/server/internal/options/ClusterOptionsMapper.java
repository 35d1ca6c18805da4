package dev.kvserver.spring.boot.server.internal.options;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

import dev.kvserver.server.KvDataDirectory;
import dev.kvserver.server.options.AutopilotOptions;
import dev.kvserver.server.options.ClusterOptions;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.server.options.PeerOptions;
import dev.kvserver.server.options.PortAddress;
import dev.kvserver.server.options.PortOptions;
import dev.kvserver.server.options.StoreOptions;
import dev.kvserver.spring.boot.internal.support.InvalidPropertiesException;
import dev.kvserver.spring.boot.server.internal.options.InitialMembers.Replicas;
import dev.kvserver.spring.boot.server.properties.KvClusterProperties;
import dev.kvserver.spring.boot.server.properties.KvClusterProperties.ClusterState;
import org.jspecify.annotations.Nullable;

import org.springframework.boot.context.properties.source.InvalidConfigurationPropertyValueException;
import org.springframework.util.StringUtils;

/**
 * Maps the cluster properties to options. A server without other members does not need a
 * consensus engine, unless its data belongs to a member of a cluster.
 */
final class ClusterOptionsMapper {

	private static final String FORCE = "kv.cluster.force-new-cluster";

	private final KvClusterProperties properties;

	private final String name;

	private final String storeName;

	private final StoreOptions store;

	/** The number of entries after which the log is truncated, 0 for the default. */
	private final int snapshotEntries;

	ClusterOptionsMapper(KvClusterProperties properties, KvServerOptions known) {
		this.properties = properties;
		this.name = known.name();
		this.storeName = known.cluster().token();
		this.store = known.store();
		this.snapshotEntries = known.maxLogEntries();
	}

	/**
	 * Creates the options for an instance that keeps its store in a database. Such an
	 * instance has no peers.
	 */
	static ClusterOptions ofDatabase(KvClusterProperties properties, String storeName) {
		Map<String, Boolean> memberSettings = new TreeMap<>(Map.of("members", !properties.getMembers().isEmpty(),
				"service", StringUtils.hasText(properties.getService()), "discovery-srv",
				StringUtils.hasText(properties.getDiscoverySrv()), "listen-addresses",
				!properties.getListenAddresses().isEmpty(), "force-new-cluster",
				properties.getForceNewCluster() != null));
		memberSettings.forEach((name, set) -> {
			if (set) {
				throw new InvalidPropertiesException(
						"'kv.cluster." + name + "' is set, but instances with a store in a database form no cluster.",
						"Remove the property: all instances with the same database share their data. For a cluster "
								+ "with data directories, set 'kv.server.store.type=rocksdb' and add the dependencies "
								+ "'dev.kvserver:kv-spring-boot-starter' and 'dev.kvserver:kv-server-raft'.");
			}
		});
		return ClusterOptions.builder().token(storeName).build();
	}

	private Map<String, List<String>> self() {
		return Map.of(this.name, this.properties.getPeerUrls());
	}

	/**
	 * Creates the options.
	 * @param initial the initial members
	 * @param listen the addresses on which to listen for other members (may be empty)
	 * @param security the protection of the port
	 * @return the options
	 * @throws IllegalArgumentException if the members are invalid
	 */
	ClusterOptions options(InitialMembers initial, List<PortAddress> listen, PeerSecurity security) {
		// The properties are checked even if the server is not part of a cluster.
		this.properties.peerOptions(self());
		Path data = this.store.dataDirectory();
		KvDataDirectory directory = (data != null) ? new KvDataDirectory(data, this.store.walDirectory()) : null;
		boolean clustered = directory != null && directory.belongsToCluster();
		Replicas replicas = initial.replicas(this.name, security.hasCertificates(), clustered);
		Map<String, List<String>> members = replicas.voters();
		List<String> urls = Objects.requireNonNullElse(replicas.own(), this.properties.getPeerUrls());
		String forced = forcedMember(replicas);
		boolean alone = !initial.hasOthers() && this.properties.getState() == ClusterState.NEW && forced == null
				&& !clustered;
		boolean client = !members.isEmpty() && !members.containsKey(this.name);
		if (!alone && !client && data == null) {
			throw new IllegalArgumentException(
					"Members of a cluster require 'kv.server.store.data-dir', or a StoreOptions bean with a directory");
		}
		boolean used = clustered || (directory != null && directory.belongsToSingleServer());
		boolean unlisted = client && replicas.own() == null;
		if (unlisted && used) {
			throw new IllegalArgumentException("They do not contain '" + this.name + "', which has data in " + data
					+ ". To remove a member, list it after the first 'kv.cluster.size' members. To let this instance "
					+ "forward its calls instead, remove its data");
		}
		PeerOptions peers = alone ? null : peers(replicas, initial.hasOthers(), forced, used);
		if (!alone && !security.hasTls() && urls.stream().anyMatch(PeerAddresses::isSecure)) {
			throw new IllegalArgumentException("URLs with 'https' require 'kv.cluster.secret' or "
					+ "'kv.cluster.tls.bundle'; 'kv.server.tls' does not apply to members");
		}
		List<PortAddress> addresses = (alone || unlisted || !listen.isEmpty()) ? listen
				: PeerAddresses.of(urls, members.values());
		boolean growing = alone && data != null && !listen.isEmpty();
		PortOptions port = security.port(addresses);
		return ClusterOptions.builder()
			.peerUrls(urls)
			.token(this.storeName)
			.port(port)
			.peers(peers)
			.authAllowed(this.properties.isInsecure() || !port.acceptsClientsWithoutCertificate())
			.growth(growing ? peers(Map.of(this.name, urls)).existing(true).build() : null)
			.build();
	}

	/** Returns the name of the member that should force a new cluster, if any. */
	private @Nullable String forcedMember(Replicas replicas) {
		String forced = this.properties.getForceNewCluster();
		boolean shared = replicas.voters().size() + replicas.spares().size() > 1;
		if (forced == null || (!shared && "true".equalsIgnoreCase(forced))) {
			return (forced != null) ? this.name : null;
		}
		// With DNS discovery, the names of the other members are not known.
		boolean known = forced.equals(this.name) || replicas.voters().containsKey(forced)
				|| replicas.spares().containsKey(forced) || (!"true".equalsIgnoreCase(forced)
						&& (replicas.own() == null || this.properties.getDiscoverySrv() != null) && shared);
		if (!known) {
			throw new InvalidConfigurationPropertyValueException(FORCE, forced,
					"It must be the name of the one member that continues, such as '" + this.name
							+ "'. The logs of the running members say which of them has the newest data.");
		}
		return forced;
	}

	private PeerOptions peers(Replicas replicas, boolean hasOthers, @Nullable String forced, boolean hasData) {
		PeerOptions.Builder peers = peers(replicas.voters().isEmpty() ? self() : replicas.voters());
		if (this.properties.isAutopilot() && hasOthers) {
			if (this.properties.isStartWithMajority()) {
				throw new InvalidConfigurationPropertyValueException("kv.cluster.start-with-majority", true,
						"Members that have lost their data could form an empty cluster, which the autopilot would "
								+ "make the others join. Remove the property, or set 'kv.cluster.autopilot=false'.");
			}
			return peers.autopilot(AutopilotOptions.builder().spares(replicas.spares()).forcedMember(forced).build())
				.build();
		}
		if (this.name.equals(forced) && !hasData) {
			throw new InvalidConfigurationPropertyValueException(FORCE, forced,
					"This member has no data. Name one that has. To start a new cluster, remove the property.");
		}
		return peers.forceNewCluster(this.name.equals(forced)).build();
	}

	private PeerOptions.Builder peers(Map<String, List<String>> members) {
		PeerOptions.Builder options = this.properties.peerOptions(members);
		return (this.snapshotEntries > 0) ? options.snapshotEntries(this.snapshotEntries) : options;
	}

}
