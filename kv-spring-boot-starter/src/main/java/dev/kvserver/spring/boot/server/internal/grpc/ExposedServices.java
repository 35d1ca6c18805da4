package dev.kvserver.spring.boot.server.internal.grpc;

import java.net.SocketAddress;
import java.time.Duration;
import java.util.List;

import dev.kvserver.server.KvServer;
import dev.kvserver.server.internal.access.ServerInternals;
import dev.kvserver.server.options.AuthDeclaration;
import dev.kvserver.server.options.KeepaliveOptions;
import dev.kvserver.server.options.PortOptions;
import dev.kvserver.spring.boot.internal.support.InvalidPropertiesException;
import dev.kvserver.spring.boot.internal.support.TrainingRun;
import dev.kvserver.spring.boot.server.internal.ports.ProtectionCheck;
import dev.kvserver.spring.boot.server.internal.ports.ServedAddress;
import dev.kvserver.spring.boot.server.internal.ports.ServedAddresses;
import io.grpc.Server;
import io.grpc.inprocess.InProcessSocketAddress;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.context.ApplicationContext;
import org.springframework.core.env.Environment;

/**
 * Manages etcd's services on the application's gRPC servers. Prepares each
 * {@link ApplicationServer} before that server opens its port, and tracks when the server
 * starts and stops. This bean only exists if {@value EtcdServices#EXPOSE} is set.
 */
public final class ExposedServices implements SmartInitializingSingleton {

	private static final Log logger = LogFactory.getLog(ExposedServices.class);

	private final KvServer server;

	private final EtcdServices services;

	private final ServedAddresses addresses;

	private final ProtectionCheck protection;

	private final ObjectProvider<ApplicationServer> servers;

	private final Environment environment;

	private volatile boolean served;

	public ExposedServices(KvServer server, EtcdServices services, ServedAddresses addresses,
			ProtectionCheck protection, ObjectProvider<ApplicationServer> servers, Environment environment) {
		this.server = server;
		this.services = services;
		this.addresses = addresses;
		this.protection = protection;
		this.servers = servers;
		this.environment = environment;
	}

	/** Whether a context exposes the services. Creates no bean. */
	public static boolean existIn(ApplicationContext context) {
		return context.getBeanNamesForType(ExposedServices.class, false, false).length > 0;
	}

	@Override
	public void afterSingletonsInstantiated() {
		ServerInternals.of(this.server).requireMember();
		this.servers.stream().filter(ApplicationServer::listens).forEach(this::prepare);
	}

	private void prepare(ApplicationServer kind) {
		PortOptions port = this.server.options().port();
		kind.checkProtection(this.protection);
		// A training run has no users, and ends before the server opens its port.
		if (!TrainingRun.isActive()) {
			requireAddressOrLogin(kind);
		}
		KeepaliveOptions keepalive = port.keepalive();
		kind.permitPings(keepalive);
		warnIfOnlyOursIsSet(kind, "max-age", keepalive.connectionMaxAge(), kind.maxAgeProperty());
		warnIfOnlyOursIsSet(kind, "max-idle-time", keepalive.connectionMaxIdleTime(), kind.maxIdleTimeProperty());
		if (port.maxRequestBytes() > kind.maxMessageSize().toBytes()) {
			logger.warn("'kv.server.grpc.max-request-size' has no effect on " + kind.name()
					+ ", whose limit for inbound messages is only " + kind.maxMessageSize());
		}
	}

	/**
	 * These limits are not passed on, since they would affect the application's own
	 * clients.
	 */
	private void warnIfOnlyOursIsSet(ApplicationServer kind, String limit, Duration ours, @Nullable String theirs) {
		if (ours.isPositive() && (theirs == null || !this.environment.containsProperty(theirs))) {
			logger.warn("'kv.server.grpc.keepalive.connection." + limit + "' has no effect on " + kind.name()
					+ ((theirs != null) ? ". To limit all connections of that server, "
							+ "including those of your own services, set '" + theirs + "'" : ""));
		}
	}

	/** Unlike the client port, these servers listen on all interfaces by default. */
	private void requireAddressOrLogin(ApplicationServer kind) {
		String property = kind.unsetAddress();
		AuthDeclaration users = this.server.options().auth().declaration();
		if (property != null && (users == null || !users.enabled()) && kind.protection().authorities().isEmpty()) {
			throw new InvalidPropertiesException(
					"'" + EtcdServices.EXPOSE
							+ "' would open the KV store to everyone who can reach this machine, since " + kind.name()
							+ " listens on all interfaces.",
					"Set '" + property + "=localhost', or declare users with 'kv.server.auth.enabled=true'. If "
							+ "an interceptor or something else protects the port, set '" + property + "=0.0.0.0'.");
		}
	}

	/**
	 * Warns if no gRPC server serves etcd's services. Called when all servers have
	 * started.
	 */
	public void warnUnlessServed() {
		if (!this.served) {
			logger.warn("'" + EtcdServices.EXPOSE + "' is set, but no gRPC server of Spring Boot or of net.devh has "
					+ "started with etcd's services. Any other server that collects the BindableService beans "
					+ "serves the store. See docs/embed/grpc-server.md");
		}
	}

	/**
	 * Records that a server has started, unless it has none of etcd's services.
	 * @param lifecycle the object that starts the server. It stays the same when a
	 * restart replaces the server
	 */
	void started(ApplicationServer kind, Object lifecycle, Server started) {
		if (servesEtcd(started)) {
			this.services.start();
			listening(kind, lifecycle, started.getListenSockets());
		}
	}

	/** Records that the store is served at the given server's addresses. */
	void listening(ApplicationServer kind, Object owner, List<? extends SocketAddress> sockets) {
		this.served = true;
		if (kind.listens()) {
			boolean tls = kind.protection().tls();
			this.addresses.serverStarted(owner,
					sockets.stream()
						.filter((socket) -> !(socket instanceof InProcessSocketAddress))
						.map((socket) -> new ServedAddress(socket, kind.name(), "grpc", tls, !tls))
						.toList());
		}
	}

	/** Ends the open streams, which would otherwise delay the server's shutdown. */
	void stopping(Server stopping) {
		if (servesEtcd(stopping)) {
			this.services.stop();
		}
	}

	private static boolean servesEtcd(Server server) {
		return server.getServices()
			.stream()
			.anyMatch((service) -> EtcdServices.NAMES.contains(service.getServiceDescriptor().getName()));
	}

}
