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
 * Fails startup if clients could bypass the client port's TLS requirements by reaching
 * the store through another port. The peer port is checked separately, by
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
	 * Checks another port that serves the store.
	 * @param name what serves the store, for the message
	 * @param protection supplies the port's protection; only called if the client port
	 * requires TLS
	 * @throws InvalidPropertiesException if the port is less protected than the client
	 * port, and that is not allowed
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
	 * Checks etcd's services in a servlet container. The container can have connectors
	 * that the properties do not reveal, and it does not tell gRPC how a call is
	 * protected.
	 * @throws InvalidPropertiesException if the client port requires TLS, and less
	 * protected ports are not allowed
	 */
	public void checkServletContainer(String name, String remedy) {
		if (demandedTls() != null) {
			refuse(name, "does not tell whether a gRPC call has used TLS", remedy);
		}
	}

	/**
	 * Logs the TLS settings that are not enforced on the other port. If that port may
	 * have weaker protection than the client port, there are no
	 * {@linkplain #connectionChecks() connection checks} to enforce these settings.
	 */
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
	 * Returns the interceptors that enforce the client port's TLS requirements for each
	 * call on another gRPC server. Checking properties is not enough, since a server that
	 * the application builds in code may ignore them.
	 * @return the interceptors, none if all connections are allowed
	 */
	public List<ServerInterceptor> connectionChecks() {
		TlsOptions demanded = demandedTls();
		return (demanded == null || this.lessProtectedAllowed) ? List.of()
				: List.of(SecurityInterceptors.requireTls(demanded));
	}

	/**
	 * Returns the TLS options that the client port requires, or {@code null} if it
	 * accepts plaintext. The options apply even if the client port is disabled and has no
	 * address.
	 */
	private @Nullable TlsOptions demandedTls() {
		TlsOptions tls = this.clientPort.tls();
		List<PortAddress> addresses = this.clientPort.listenAddresses(Serves.ALL);
		boolean allPlaintext = !addresses.isEmpty() && addresses.stream().allMatch(this.clientPort::acceptsPlaintext);
		return (tls == null || tls.allowPlaintext() || allPlaintext) ? null : tls;
	}

	/**
	 * Describes the protection that the other port lacks, or returns {@code null} if it
	 * lacks none.
	 */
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

	/**
	 * Returns the name of a property that rejects some clients even though their
	 * certificate is trusted, or {@code null}.
	 */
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
					remedy + " If something else protects it, such as a service mesh, set '" + PROPERTY
							+ "=true' in the profile of that deployment.");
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
