package dev.kvserver.spring.boot.server.internal.ports;

import java.security.cert.X509Certificate;
import java.util.List;
import java.util.function.Supplier;

import dev.kvserver.server.internal.access.SecurityInterceptors;
import dev.kvserver.server.options.PortAddress;
import dev.kvserver.server.options.PortAddress.Serves;
import dev.kvserver.server.options.PortOptions;
import dev.kvserver.server.tls.ClientAuthentication;
import dev.kvserver.server.tls.TlsOptions;
import dev.kvserver.server.tls.TlsVersion;
import dev.kvserver.spring.boot.internal.support.InvalidPropertiesException;
import dev.kvserver.spring.boot.server.internal.options.Authorities;
import dev.kvserver.spring.boot.server.internal.options.PeerSecurity;
import io.grpc.ServerInterceptor;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.jspecify.annotations.Nullable;

/**
 * Fails the start if a client that the TLS settings keep from the client port could reach
 * the store at another port. The port for other members has a rule of its own in
 * {@link PeerSecurity}. Immutable.
 */
public final class ProtectionCheck {

	private static final String PROPERTY = "kv.server.allow-less-protected-ports";

	private static final Log logger = LogFactory.getLog(ProtectionCheck.class);

	private final PortOptions clientPort;

	private final boolean lessProtectedAllowed;

	public ProtectionCheck(PortOptions clientPort, boolean lessProtectedAllowed) {
		this.clientPort = clientPort;
		this.lessProtectedAllowed = lessProtectedAllowed;
	}

	/** Checks the separate addresses of the JSON gateway, the console and the v2 API. */
	public void checkHttpAddresses() {
		if (this.clientPort.listenAddresses(Serves.HTTP).stream().anyMatch(this.clientPort::acceptsPlaintext)) {
			check("an address in 'kv.server.listen.http-addresses'",
					() -> PortProtection.none("Remove 'http://' from that address."));
		}
	}

	/**
	 * Checks another way to the store.
	 * @param name what serves the store, for the message
	 * @param protection is only asked if the client port demands TLS
	 * @throws InvalidPropertiesException if it is less protected, and that is not allowed
	 */
	public void check(String name, Supplier<PortProtection> protection) {
		TlsOptions demanded = demandedTls();
		if (demanded == null) {
			return;
		}
		PortProtection actual = protection.get();
		String gap = gap(demanded, actual);
		if (gap != null) {
			refuse(name, gap, actual.remedy());
		}
		else if (this.lessProtectedAllowed) {
			logRestrictions(name, demanded, actual);
		}
	}

	/**
	 * Checks etcd's services in a servlet container. It can have connectors that no
	 * property shows, and gRPC does not learn how a call is protected.
	 * @throws InvalidPropertiesException if the client port demands TLS, and less
	 * protected ports are not allowed
	 */
	public void checkServletContainer(String name, String remedy) {
		if (demandedTls() != null) {
			refuse(name, "does not tell whether a gRPC call has used TLS", remedy);
		}
	}

	/** Logs the settings that {@link #connectionChecks()} would otherwise apply. */
	private static void logRestrictions(String name, TlsOptions demanded, PortProtection actual) {
		if (demanded.minVersion() == TlsVersion.TLS1_3
				&& !actual.protocols().equals(List.of(TlsVersion.TLS1_3.protocol()))) {
			logAllowed(name, "accepts versions of TLS below 'kv.server.tls.min-version'");
		}
		String restriction = restriction(demanded);
		if (restriction != null) {
			logAllowed(name, "does not apply '" + restriction + "'");
		}
	}

	/**
	 * Returns the interceptors that apply the same rule to each call on another gRPC
	 * server. A server that the application builds in code need not follow any
	 * properties.
	 * @return the interceptors, none if all connections are allowed
	 */
	public List<ServerInterceptor> connectionChecks() {
		TlsOptions demanded = demandedTls();
		return (demanded == null || this.lessProtectedAllowed) ? List.of()
				: List.of(SecurityInterceptors.requireTls(demanded));
	}

	/** The settings also count while the client port is closed, and has no address. */
	private @Nullable TlsOptions demandedTls() {
		TlsOptions tls = this.clientPort.tls();
		List<PortAddress> addresses = this.clientPort.listenAddresses(Serves.ALL);
		boolean allPlaintext = !addresses.isEmpty() && addresses.stream().allMatch(this.clientPort::acceptsPlaintext);
		return (tls == null || tls.allowPlaintext() || allPlaintext) ? null : tls;
	}

	/** Returns what the other port lacks, or {@code null}. */
	private static @Nullable String gap(TlsOptions demanded, PortProtection actual) {
		if (!actual.tls()) {
			return "accepts connections without TLS";
		}
		if (demanded.clientAuth() != ClientAuthentication.REQUIRE) {
			return null;
		}
		if (actual.authorities().isEmpty()) {
			return "accepts clients without a trusted certificate";
		}
		List<X509Certificate> trusted = Authorities.of(demanded.source().load().trust());
		for (X509Certificate other : actual.authorities()) {
			if (trusted.stream().noneMatch((authority) -> Authorities.includes(authority, other))) {
				return "also trusts the CA '" + other.getSubjectX500Principal() + "'";
			}
		}
		return null;
	}

	/** Returns a property that keeps some clients with a trusted certificate out. */
	private static @Nullable String restriction(TlsOptions demanded) {
		if (demanded.clientAuth() != ClientAuthentication.REQUIRE) {
			return null;
		}
		if (!demanded.allowedCommonNames().isEmpty()) {
			return "kv.server.tls.allowed-common-names";
		}
		if (!demanded.allowedHostnames().isEmpty()) {
			return "kv.server.tls.allowed-hostnames";
		}
		return (demanded.revocationList() != null) ? "kv.server.tls.crl" : null;
	}

	private void refuse(String name, String gap, String remedy) {
		if (!this.lessProtectedAllowed) {
			throw new InvalidPropertiesException(problem(name, gap),
					remedy + " If something else protects it, such as a service mesh, set '" + PROPERTY + "=true'.");
		}
		logAllowed(name, gap);
	}

	private static void logAllowed(String name, String gap) {
		logger.info(problem(name, gap) + " '" + PROPERTY + "' allows that");
	}

	private static String problem(String name, String gap) {
		return "Clients can reach the KV store through " + name
				+ ", which is less protected than 'kv.server.tls' demands: it " + gap + ".";
	}

}
