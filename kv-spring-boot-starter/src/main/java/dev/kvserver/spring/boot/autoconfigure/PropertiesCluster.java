package dev.kvserver.spring.boot.autoconfigure;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;

import dev.kvserver.server.KvDataDirectory;
import dev.kvserver.server.KvServer;
import dev.kvserver.server.options.ClusterOptions;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.server.options.PeerOptions;
import dev.kvserver.server.options.PortAddress;
import dev.kvserver.server.options.StoreOptions;
import dev.kvserver.spring.boot.autoconfigure.KvClusterProperties.ClusterState;

/**
 * Maps the cluster properties to options. A server without other members does not need a
 * consensus engine, unless its data belongs to a member of a cluster.
 */
final class PropertiesCluster {

	private final KvClusterProperties properties;

	private final String name;

	private final StoreOptions store;

	/** After how many entries the log is truncated, 0 for the default. */
	private final int snapshotEntries;

	/**
	 * Creates it.
	 * @param properties the properties
	 * @param known the options that do not depend on the cluster
	 */
	PropertiesCluster(KvClusterProperties properties, KvServerOptions known) {
		this.properties = properties;
		this.name = known.name();
		this.store = known.store();
		this.snapshotEntries = known.log().flush().entriesMax();
	}

	private Map<String, List<String>> self() {
		return Map.of(this.name, this.properties.getPeerUrls());
	}

	/**
	 * Creates the options.
	 * @param initial the initial members
	 * @param listen the addresses to listen on for other members, may be empty
	 * @param security the protection of the port
	 * @return the options
	 * @throws IllegalArgumentException if the members are invalid
	 */
	ClusterOptions options(InitialMembers initial, List<PortAddress> listen, PeerSecurity security) {
		// The properties are checked even if the server is not part of a cluster.
		this.properties.peerOptions(self());
		Path data = this.store.dataDirectory();
		boolean clustered = data != null && new KvDataDirectory(data, this.store.walDirectory()).isOfCluster();
		Map<String, List<String>> members = initial.members(this.name, security.hasCertificates(), clustered);
		List<String> urls = members.isEmpty() ? this.properties.getPeerUrls() : members.get(this.name);
		if (urls == null) {
			throw new IllegalArgumentException(
					"They do not contain this member: 'kv.cluster.name' is '" + this.name + "'");
		}
		boolean alone = members.size() <= 1 && this.properties.getState() == ClusterState.NEW
				&& !this.properties.isForceNewCluster() && !clustered;
		if (!alone && data == null) {
			throw new IllegalArgumentException("Members of a cluster require 'kv.server.store.data-dir'");
		}
		PeerOptions peers = alone ? null : peers(members.isEmpty() ? self() : members).build();
		if (!alone && !security.hasTls() && urls.stream().anyMatch(PeerAddresses::isSecure)) {
			throw new IllegalArgumentException("URLs with 'https' require 'kv.cluster.secret' or "
					+ "'kv.cluster.tls.bundle'; 'kv.server.tls' does not apply to members");
		}
		List<PortAddress> addresses = (alone || !listen.isEmpty()) ? listen : PeerAddresses.of(urls, members.values());
		boolean growing = alone && data != null && !listen.isEmpty() && KvServer.supportsClusters();
		return new ClusterOptions(urls, this.properties.getToken(), security.port(addresses), peers)
			.withMaxLearners(this.properties.getMaxLearners())
			.withGrowth(growing ? peers(Map.of(this.name, urls)).existing(true).build() : null);
	}

	private PeerOptions.Builder peers(Map<String, List<String>> members) {
		PeerOptions.Builder options = this.properties.peerOptions(members);
		return (this.snapshotEntries > 0) ? options.snapshotEntries(this.snapshotEntries) : options;
	}

}
