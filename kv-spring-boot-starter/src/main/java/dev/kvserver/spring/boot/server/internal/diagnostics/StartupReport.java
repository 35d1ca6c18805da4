package dev.kvserver.spring.boot.server.internal.diagnostics;

import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;

import dev.kvserver.server.options.KvDatabase;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.server.options.PeerOptions;
import dev.kvserver.server.options.SyncPolicy;
import dev.kvserver.spring.boot.connection.KvConnectionDetails;
import dev.kvserver.spring.boot.server.internal.grpc.ExposedServices;
import dev.kvserver.spring.boot.server.internal.grpc.InterceptorChain;
import dev.kvserver.spring.boot.server.internal.lifecycle.ConsoleSetup;
import dev.kvserver.spring.boot.server.internal.ports.ServedAddress;
import dev.kvserver.spring.boot.server.internal.ports.ServedAddresses;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.jspecify.annotations.Nullable;

import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationListener;
import org.springframework.context.event.ContextRefreshedEvent;

/**
 * Logs a one-line startup message, followed by warnings about the configuration. The
 * report is logged when the client port opens. If there is no client port, or if the
 * application's gRPC server also serves the store, it is logged when the application's
 * servers have started.
 */
public final class StartupReport implements ApplicationListener<ContextRefreshedEvent> {

	private static final Log logger = LogFactory.getLog(StartupReport.class);

	private final KvServerOptions options;

	private final ServedAddresses addresses;

	private final ApplicationContext context;

	private volatile boolean logged;

	public StartupReport(KvServerOptions options, ServedAddresses addresses, ApplicationContext context) {
		this.options = options;
		this.addresses = addresses;
		this.context = context;
	}

	/**
	 * Notes that the client port is open.
	 * @param console the console on that port, {@code null} for none
	 */
	public void clientPortOpened(@Nullable ConsoleSetup console) {
		this.addresses.clientPortOpened();
		if (!ExposedServices.existIn(this.context)) {
			log();
		}
		if (console != null) {
			logger.info(console.announcement().get());
		}
	}

	@Override
	public void onApplicationEvent(ContextRefreshedEvent event) {
		if (!this.logged && event.getApplicationContext().equals(this.context)) {
			log();
			this.context.getBeansOfType(ExposedServices.class).values().forEach(ExposedServices::warnUnlessServed);
		}
	}

	private void log() {
		this.logged = true;
		List<ServedAddress> served = this.addresses.all();
		if (served.isEmpty() && this.options.inProcessName() == null) {
			logger.info("KV server started without a client port, " + role());
		}
		else {
			logger.info("KV server started" + describe(served) + ", " + role() + ", interceptors "
					+ this.context.getBean(InterceptorChain.class).names());
		}
		List<String> exposed = served.stream().filter(ServedAddress::isExposed).map(ServedAddress::text).toList();
		if (!exposed.isEmpty()) {
			logger.warn("The KV server accepts connections from other machines on " + String.join(", ", exposed)
					+ " without encryption");
		}
		logStoreWarnings();
		this.context.getBeanProvider(KvConnectionDetails.class)
			.ifUnique((details) -> warnOfTwoStores(details.getEndpoints(), served));
	}

	/** An application may also reach its own server through the network. */
	private void warnOfTwoStores(List<String> endpoints, List<ServedAddress> served) {
		if (!endpoints.isEmpty()
				&& endpoints.stream().noneMatch((endpoint) -> served.stream().anyMatch((own) -> own.isAt(endpoint)))) {
			logger.warn("The application has two KV stores. KvClient and the features on it, such as locks, use "
					+ String.join(", ", endpoints)
					+ ", but the KvStore bean and the client port use the embedded store (" + store()
					+ "). To use only the first one, set 'kv.server.mode=external'");
		}
	}

	private void logStoreWarnings() {
		if (this.options.store().dataDirectory() != null && this.options.sync() instanceof SyncPolicy.Never) {
			logger.warn("Writes are acknowledged before they are synced to disk (kv.server.store.fsync=never): "
					+ "a power failure loses some of them, and can make the data unreadable");
		}
		if (this.options.store().dataDirectory() != null && this.options.sync() instanceof SyncPolicy.Interval) {
			logger.info("Writes are acknowledged before they are synced to disk (kv.server.store.fsync=interval): "
					+ "a power failure can lose the last ones");
		}
	}

	/** Lists the addresses, grouped by their details: {@code a:1, b:1 (grpc, tls)}. */
	private String describe(List<ServedAddress> served) {
		Map<String, String> byDetails = new LinkedHashMap<>();
		served.forEach(
				(address) -> byDetails.merge(details(address), address.text(), (one, other) -> one + ", " + other));
		StringJoiner network = new StringJoiner(", ", " on ", "").setEmptyValue("");
		byDetails.forEach((details, texts) -> network.add(texts + " (" + details + ")"));
		String name = this.options.inProcessName();
		return network + ((name != null) ? ", in-process '" + name + "'" : "");
	}

	private static String details(ServedAddress address) {
		boolean own = address.server().equals(ServedAddress.CLIENT_PORT);
		return (own ? address.protocols() : address.server()) + ", " + address.security();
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
			Path copy = this.options.store().copyDirectory();
			return database.location() + ((copy != null) ? " with a copy in " + copy : "");
		}
		Path directory = this.options.store().dataDirectory();
		return (directory != null) ? "rocksdb:" + directory : "memory";
	}

}
