package dev.kvserver.spring.boot.server.internal.options;

import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

import dev.kvserver.server.internal.shared.options.MemoryPlan;
import dev.kvserver.server.options.ClusterOptions;
import dev.kvserver.server.options.KeepaliveOptions;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.server.options.PeerOptions;
import dev.kvserver.server.options.PortAddress;
import dev.kvserver.server.options.PortAddress.Encryption;
import dev.kvserver.server.options.PortAddress.Serves;
import dev.kvserver.server.options.PortOptions;
import dev.kvserver.server.options.StoreOptions;
import dev.kvserver.server.tls.TlsOptions;
import dev.kvserver.spring.boot.internal.settings.OptionsMapper;
import dev.kvserver.spring.boot.internal.support.InvalidPropertiesException;
import dev.kvserver.spring.boot.server.KvServerOptionsCustomizer;
import dev.kvserver.spring.boot.server.properties.KvBackupProperties;
import dev.kvserver.spring.boot.server.properties.KvClusterProperties;
import dev.kvserver.spring.boot.server.properties.KvServerProperties;
import org.apache.commons.logging.LogFactory;
import org.jspecify.annotations.Nullable;

import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.InvalidConfigurationPropertyValueException;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.util.StringUtils;
import org.springframework.util.unit.DataSize;

/**
 * Creates the options of the server. Each properties class sets its own options; this
 * class adds the options that depend on both the server and the cluster properties.
 */
public final class ServerOptionsMapper {

	/** The member name of an application without a name. */
	private static final String UNNAMED = "default";

	private ServerOptionsMapper() {
	}

	/**
	 * Creates the complete options, for the context and for the configuration import.
	 * @param binder provides the name of the application
	 * @param customizer is applied before the backups are added
	 */
	public static KvServerOptions options(KvServerProperties properties, KvClusterProperties cluster,
			KvBackupProperties backup, Binder binder, @Nullable SslBundles bundles, StoreOptions store,
			KeepaliveOptions keepalive, KvServerOptionsCustomizer customizer, @Nullable ClassLoader loader) {
		String name = binder.bind("spring.application.name", String.class).orElseGet(() -> "");
		KvServerOptions.Builder builder = builder(properties, cluster, name.isEmpty() ? UNNAMED : name, bundles, store,
				keepalive);
		customizer.customize(builder);
		KvServerOptions options = builder.build();
		if (options.store().database() != null && name.isEmpty() && properties.getStore().getName() == null
				&& options.cluster().token().equals(UNNAMED)) {
			throw new InvalidPropertiesException(
					"The application has no name, so it would share its KV store with every other application "
							+ "without a name that uses this database.",
					"Set 'spring.application.name'. If the application has already used this database without a "
							+ "name, set 'kv.server.store.name=" + UNNAMED + "' to keep its data.");
		}
		PeerSecurity.requireProtection(options, options.auth().requiresAuth());
		return BackupOptionsMapper.addTo(options, backup, loader);
	}

	/**
	 * Creates the options without backups.
	 * @param defaultName the member name to use if the properties set none. It is also
	 * the default name for a store in a database
	 * @param bundles the application's SSL bundles, {@code null} if it has none
	 * @param store the store options, which also determine the paths of generated files
	 * @param keepalive the client port's keepalive policy
	 * @throws InvalidConfigurationPropertyValueException for the first property with an
	 * invalid value
	 */
	public static KvServerOptions.Builder builder(KvServerProperties properties, KvClusterProperties cluster,
			String defaultName, @Nullable SslBundles bundles, StoreOptions store, KeepaliveOptions keepalive) {
		PodDefaults.current().complete(properties, cluster, store);
		KvServerOptions.Builder server = KvServerOptions.builder().store(store);
		PortOptions.Builder port = PortOptions.builder().keepalive(keepalive);
		properties.applyTo(server, port, defaultName);
		String storeName = Objects.requireNonNullElse(properties.getStore().getName(),
				(store.database() != null) ? defaultName : ClusterOptions.builder().build().token());
		KvServerOptions known = OptionsMapper.of("kv.cluster", server.port(port.build()))
			.set("peer-urls", cluster.getPeerUrls(),
					(options, urls) -> options
						.cluster(ClusterOptions.builder().peerUrls(urls).token(storeName).build()))
			.get()
			.build();
		if (known.advertisedUrls().isEmpty() && properties.getListen().isEnabled()) {
			known = server.advertisedUrls(urlsOfPod(known, cluster, properties.getTls().wanted())).build();
		}
		TlsOptions tls = TlsOptionsMapper.ofClients(properties.getTls(), bundles, known.store().dataDirectory(),
				known.port(), known.advertisedUrls());
		known = server.port(port.tls(tls).build()).build();
		ClusterOptions options = (store.database() != null) ? ClusterOptionsMapper.ofDatabase(cluster, storeName)
				: cluster(cluster, known, bundles);
		PeerOptions peers = options.peers();
		reportIf(peers == null && Objects.requireNonNullElse(cluster.getSize(), 1) > 1, "kv.cluster.size",
				"this server forms no cluster");
		reportIf(
				cluster.getForceNewCluster() != null && peers != null && peers.autopilot() == null
						&& !peers.forceNewCluster(),
				"kv.cluster.force-new-cluster", "it names another member, and there is no autopilot");
		reportIf(properties.getStore().getRestoreFrom() != null && store.restore() == null,
				"kv.server.store.restore-from", "the store is in memory");
		reportIf(properties.getStore().getJdbc().getCopyDir() != null && store.copyDirectory() == null,
				"kv.server.store.jdbc.copy-dir", "the store is not in a database, or a bean defines its options");
		return server.cluster(options);
	}

	/**
	 * Warns about a property that is ignored, and therefore never reaches the options.
	 * The server itself warns about options that have no effect.
	 */
	private static void reportIf(boolean dropped, String property, String reason) {
		if (dropped) {
			LogFactory.getLog(ServerOptionsMapper.class).warn("'" + property + "' has no effect now, since " + reason);
		}
	}

	/**
	 * Checks that the complete options fit within {@code kv.server.memory}, and returns
	 * them.
	 * @throws InvalidConfigurationPropertyValueException if they need more memory
	 */
	public static KvServerOptions checkMemory(KvServerOptions options) {
		return OptionsMapper.convert("kv.server.memory", DataSize.ofBytes(options.memoryBytes()), () -> {
			MemoryPlan.check(options, "'kv.server.memory'", "'kv.server.grpc.max-request-size'");
			return options;
		});
	}

	/**
	 * Returns the client URLs to advertise. They use the pod's DNS name, which is stable
	 * and matches the pod's certificate. May block.
	 * @return the URLs, or an empty list if the server is not in a StatefulSet or if no
	 * fixed port is reachable under the pod's name
	 */
	private static List<String> urlsOfPod(KvServerOptions known, KvClusterProperties cluster, boolean tls) {
		String host = podHost(known, cluster);
		if (host == null) {
			return List.of();
		}
		List<String> urls = new ArrayList<>();
		for (PortAddress each : known.port().listenAddresses(Serves.ALL)) {
			if (each.address() instanceof InetSocketAddress address && address.getPort() != 0
					&& (address.getAddress().isAnyLocalAddress()
							|| PeerAddresses.resolve(host).contains(address.getAddress()))) {
				urls.add(((tls && each.encryption() != Encryption.NONE) ? "https://" : "http://") + host + ":"
						+ address.getPort());
			}
		}
		return urls.stream().distinct().toList();
	}

	/** Returns the DNS name of this pod in a StatefulSet, or {@code null}. */
	public static @Nullable String podHost(KvServerOptions options, KvClusterProperties cluster) {
		return (StringUtils.hasText(cluster.getService()) && !cluster.usesOtherPods())
				? options.name() + "." + cluster.getService() : null;
	}

	private static ClusterOptions cluster(KvClusterProperties cluster, KvServerOptions known,
			@Nullable SslBundles bundles) {
		PeerSecurity security = new PeerSecurity(cluster, bundles, known.store().dataDirectory(), known.port().tls());
		List<PortAddress> addresses = cluster.portAddresses(security.hasTls());
		InitialMembers initial = new InitialMembers(cluster);
		return OptionsMapper.convert(initial.property(), initial.value(),
				() -> new ClusterOptionsMapper(cluster, known).options(initial, addresses, security));
	}

}
