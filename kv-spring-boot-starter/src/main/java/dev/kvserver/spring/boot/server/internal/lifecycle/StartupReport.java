package dev.kvserver.spring.boot.server.internal.lifecycle;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnixDomainSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

import dev.kvserver.server.options.KvDatabase;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.server.options.PeerOptions;
import dev.kvserver.server.options.PortAddress;
import dev.kvserver.server.options.PortAddress.Serves;
import dev.kvserver.server.options.PortOptions;
import dev.kvserver.server.options.SyncPolicy;
import dev.kvserver.spring.boot.server.internal.options.ServerOptionsMapper;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.jspecify.annotations.Nullable;

/**
 * Logs the start of the server in one line, followed by the address of the console and
 * warnings about the configuration.
 */
public record StartupReport(KvServerOptions options, List<String> interceptors, @Nullable ConsoleSetup console) {

	private static final Log logger = LogFactory.getLog(StartupReport.class);

	/** Logs the start of a server that accepts no connections. */
	public static void logWithoutPort(KvServerOptions options) {
		StartupReport report = new StartupReport(options, List.of(), null);
		logger.info("KV server started without a client port, " + report.role());
		report.logStoreWarnings();
	}

	/**
	 * Logs the start.
	 * @param bound the configured addresses, in their order, with the actual ports
	 */
	void log(List<InetSocketAddress> bound) {
		logger
			.info("KV server started" + listenAddresses(bound) + ", " + role() + ", interceptors " + this.interceptors);
		if (this.console != null) {
			logger.info(this.console.announcement().get());
		}
		List<String> exposed = texts(bound,
				(address) -> this.options.port().acceptsPlaintext(address) && !ip(address).isLoopbackAddress());
		if (!exposed.isEmpty()) {
			logger.warn("The KV server accepts connections from other machines on " + String.join(", ", exposed)
					+ " without encryption");
		}
		logStoreWarnings();
	}

	private void logStoreWarnings() {
		if (this.options.store().database() != null
				&& this.options.cluster().token().equals(ServerOptionsMapper.UNNAMED)) {
			logger.warn("Set 'spring.application.name': every application without a name that uses this database "
					+ "shares the KV store of this one");
		}
		if (this.options.store().dataDirectory() != null && this.options.sync() instanceof SyncPolicy.Never) {
			logger.warn("Writes are acknowledged before they are synced to disk (kv.server.store.fsync=never): "
					+ "a power failure loses some of them, and can make the data unreadable");
		}
		if (this.options.store().dataDirectory() != null && this.options.sync() instanceof SyncPolicy.Interval) {
			logger.info("Writes are acknowledged before they are synced to disk (kv.server.store.fsync=interval): "
					+ "a power failure can lose the last ones");
		}
	}

	private String listenAddresses(List<InetSocketAddress> bound) {
		PortOptions port = this.options.port();
		List<String> texts = texts(bound, (address) -> true);
		port.listenAddresses()
			.stream()
			.filter((address) -> address.address() instanceof UnixDomainSocketAddress)
			.forEach((address) -> texts.add("unix:" + address.address()));
		boolean http = port.http() && port.listenAddresses(Serves.HTTP).isEmpty();
		String network = texts.isEmpty() ? ""
				: " on " + String.join(", ", texts) + " (" + (http ? "grpc+http, " : "grpc, ") + security() + ")";
		String name = this.options.inProcessName();
		return (name != null) ? network + ", in-process '" + name + "'" : network;
	}

	private String security() {
		PortOptions port = this.options.port();
		boolean insecure = port.listenAddresses(Serves.ALL).stream().anyMatch(port::acceptsPlaintext);
		boolean tls = port.listenAddresses(Serves.ALL).stream().anyMatch(port::acceptsTls);
		return !tls ? "insecure" : insecure ? "tls and insecure" : "tls";
	}

	private static InetAddress ip(PortAddress address) {
		return ((InetSocketAddress) address.address()).getAddress();
	}

	private String role() {
		PeerOptions peers = this.options.cluster().peers();
		String name = this.options.name();
		if (peers != null && peers.autopilot() != null && !peers.initialMembers().containsKey(name)) {
			return "instance '" + name + "', which forwards its calls to the members of its cluster";
		}
		return "store " + store() + ", member '" + name + "'";
	}

	private String store() {
		KvDatabase database = this.options.store().database();
		if (database != null) {
			return database.location();
		}
		Path directory = this.options.store().dataDirectory();
		return (directory != null) ? "rocksdb:" + directory : "memory";
	}

	private List<String> texts(List<InetSocketAddress> bound, Predicate<PortAddress> filter) {
		List<String> texts = new ArrayList<>();
		List<PortAddress> addresses = this.options.port().listenAddresses(Serves.ALL);
		for (int i = 0; i < bound.size(); i++) {
			if (filter.test(addresses.get(i))) {
				String host = ip(addresses.get(i)).isAnyLocalAddress() ? "*" : bound.get(i).getHostString();
				texts.add(host + ":" + bound.get(i).getPort());
			}
		}
		return texts;
	}

}
