package dev.kvserver.spring.boot.server.internal.options;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import dev.kvserver.server.KvDataDirectory;
import dev.kvserver.server.internal.access.ServerInternals;
import dev.kvserver.server.options.StoreOptions;
import dev.kvserver.spring.boot.server.properties.KvClusterProperties;
import dev.kvserver.spring.boot.server.properties.KvServerProperties;
import dev.kvserver.spring.boot.server.properties.StoreProperties;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;

import org.springframework.util.StringUtils;

/**
 * The defaults of a server that runs in a Kubernetes pod.
 */
public final class PodDefaults {

	/** The environment variable that Kubernetes sets in each pod. */
	public static final String VARIABLE = "KUBERNETES_SERVICE_HOST";

	static final Path VOLUME = Path.of("/var/lib/kv");

	/** The port that kubeadm uses for etcd's health probes. */
	private static final String PROBES = "http://*:2381";

	/**
	 * Matches the host name that Kubernetes writes to /etc/hosts in the pods of a
	 * StatefulSet. The Service name is captured with its full domain, since a short name
	 * such as app-0.app can also exist on the internet.
	 */
	private static final Pattern HOST = Pattern.compile("[^.]+-\\d+\\.(?<service>[^.]+\\.[^.]+\\.svc\\..+)");

	private static final Log logger = LogFactory.getLog(PodDefaults.class);

	/** Whether this process runs in a pod. */
	private final boolean kubernetes;

	/**
	 * Tells whether the server can be a cluster member. Calling it searches the class
	 * path.
	 */
	private final BooleanSupplier clusters;

	/** Returns the host name, fully qualified if possible; may block. */
	private final Supplier<String> host;

	/** Where a volume for the data is mounted, if there is one. */
	private final Path volume;

	public PodDefaults(boolean kubernetes, BooleanSupplier clusters, Supplier<String> host, Path volume) {
		this.kubernetes = kubernetes;
		this.clusters = clusters;
		this.host = host;
		this.volume = volume;
	}

	/**
	 * Returns the defaults for this process, which may also run outside of Kubernetes.
	 */
	public static PodDefaults current() {
		return new PodDefaults(System.getenv(VARIABLE) != null, ServerInternals::supportsClusters,
				PodDefaults::hostName, VOLUME);
	}

	private static String hostName() {
		try {
			InetAddress local = InetAddress.getLocalHost();
			String qualified = local.getCanonicalHostName();
			return qualified.equals(local.getHostAddress()) ? local.getHostName() : qualified;
		}
		catch (UnknownHostException ex) {
			return "localhost";
		}
	}

	/**
	 * Returns the store options for the properties. In a pod with a volume, the data
	 * directory defaults to that volume.
	 */
	public StoreOptions store(StoreProperties properties) {
		// Use the volume even for a single server. Otherwise, the server would ignore
		// data that is already on the volume.
		if (usesVolume(properties)) {
			properties.setDataDir(data().toString());
		}
		return properties.options();
	}

	/** Whether the properties leave the choice of a directory to the pod's volume. */
	boolean usesVolume(StoreProperties properties) {
		return this.kubernetes && !properties.excludesDataDir() && properties.getDataDir() == null
				&& Files.isDirectory(this.volume);
	}

	/**
	 * Fills in unset properties with defaults that suit the effective store. May block.
	 */
	void complete(KvServerProperties server, KvClusterProperties cluster, StoreOptions store) {
		Path directory = store.dataDirectory();
		if (this.kubernetes && Files.isDirectory(data()) && (directory == null || !data().startsWith(directory))) {
			logger.warn("The data in " + data() + " is not used, since 'kv.server.store.data-dir', "
					+ "'kv.server.store.type' or a StoreOptions bean chooses another place");
		}
		if (store.database() != null) {
			// Use the pod's name, so that operators find it in the list of instances.
			if (this.kubernetes && server.getName() == null) {
				server.setName(this.host.get().replaceFirst("\\..*", ""));
			}
			return;
		}
		if (locate(server.getStore(), cluster, store)) {
			logger.info("The pods of the Service '" + cluster.getService() + "' form a cluster");
		}
		if (StringUtils.hasText(cluster.getService())) {
			if (server.getName() == null) {
				name(server, cluster);
			}
			if (server.getListen().isEnabled() && server.getListen().getMetricsAddresses().isEmpty()) {
				server.getListen().setMetricsAddresses(List.of(PROBES));
			}
		}
	}

	private void name(KvServerProperties server, KvClusterProperties cluster) {
		String qualified = this.host.get();
		String name = qualified.replaceFirst("\\..*", "");
		Matcher own = HOST.matcher(qualified);
		server.setName(name);
		// Compare prefixes, since the configured Service name may omit the search domains
		// that the resolver adds.
		boolean inOtherService = own.matches() && !(own.group("service") + ".").startsWith(cluster.getService() + ".");
		if (this.kubernetes && (inOtherService || !InitialMembers.POD.matcher(name).matches())) {
			cluster.useOtherPods();
		}
	}

	/**
	 * Sets {@code kv.cluster.service} to the pod's Service, unless it is already set. May
	 * block.
	 * @return whether this method has set the property
	 */
	boolean locate(StoreProperties properties, KvClusterProperties cluster, StoreOptions store) {
		Path data = store.dataDirectory();
		// If the pod has a volume but the store has no data directory, the application
		// has chosen to keep the data in memory.
		if (!this.kubernetes || (data == null && (properties.excludesDataDir() || Files.isDirectory(this.volume)))) {
			return false;
		}
		boolean single = cluster.getSize() == null && data != null
				&& new KvDataDirectory(data, store.walDirectory()).belongsToSingleServer();
		if (cluster.hasAddresses() || single || !this.clusters.getAsBoolean()) {
			return false;
		}
		Matcher name = HOST.matcher(this.host.get());
		if (!name.matches()) {
			return false;
		}
		cluster.setService(name.group("service"));
		return true;
	}

	/** Uses a subdirectory: a volume's root may have other files or another owner. */
	private Path data() {
		return this.volume.resolve("data");
	}

}
