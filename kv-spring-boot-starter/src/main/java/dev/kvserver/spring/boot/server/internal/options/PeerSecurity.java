package dev.kvserver.spring.boot.server.internal.options;

import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Collectors;

import dev.kvserver.server.KvServer;
import dev.kvserver.server.internal.shared.tls.ClusterSecret;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.server.options.PortAddress;
import dev.kvserver.server.options.PortAddress.Encryption;
import dev.kvserver.server.options.PortOptions;
import dev.kvserver.server.tls.TlsOptions;
import dev.kvserver.spring.boot.internal.support.InvalidPropertiesException;
import dev.kvserver.spring.boot.server.properties.KvClusterProperties;
import io.netty.util.NetUtil;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.jspecify.annotations.Nullable;

import org.springframework.boot.ssl.SslBundles;

/**
 * How the peer port is protected: by a secret, by certificates, or not at all. Any caller
 * that the peer port accepts can read and change all data, so the port inherits none of
 * the client port's settings.
 */
public final class PeerSecurity {

	private static final String GENERATE = "Generate one with 'openssl rand -base64 32'.";

	private static final Log logger = LogFactory.getLog(PeerSecurity.class);

	private final boolean insecure;

	private final @Nullable TlsOptions tls;

	/**
	 * Reads the properties.
	 * @param bundles the application's SSL bundles, if it has any
	 * @param data the data directory, {@code null} for in-memory data
	 * @param clientTls the TLS options of the client port, {@code null} for none
	 * @throws InvalidPropertiesException if the secret or the certificates are not safe
	 */
	PeerSecurity(KvClusterProperties properties, @Nullable SslBundles bundles, @Nullable Path data,
			@Nullable TlsOptions clientTls) {
		TlsOptions certificates = TlsOptionsMapper.ofPeers(properties.getTls(), bundles, data);
		ClusterSecret secret = secret(properties);
		if (secret != null && certificates != null) {
			throw new InvalidPropertiesException("Both 'kv.cluster.secret' and 'kv.cluster.tls' are set.",
					"Remove one of them: members use either the secret or their certificates.");
		}
		if (certificates != null && clientTls != null) {
			requireNamesForSharedAuthority(certificates, clientTls);
		}
		this.insecure = properties.isInsecure();
		this.tls = (secret != null) ? secret.options(this.insecure) : certificates;
	}

	private static @Nullable ClusterSecret secret(KvClusterProperties properties) {
		String current = properties.getSecret();
		String previous = properties.getPreviousSecret();
		if (current == null) {
			if (previous != null) {
				throw new InvalidPropertiesException("'kv.cluster.previous-secret' is set without 'kv.cluster.secret'.",
						"Set 'kv.cluster.secret' to the new secret. " + GENERATE);
			}
			return null;
		}
		ClusterSecret secret = read("kv.cluster.secret", current, ClusterSecret::of);
		return (previous != null) ? read("kv.cluster.previous-secret", previous, secret::withPrevious) : secret;
	}

	private static ClusterSecret read(String property, String value, Function<String, ClusterSecret> conversion) {
		try {
			return conversion.apply(value);
		}
		catch (IllegalArgumentException ex) {
			throw new InvalidPropertiesException("'" + property + "' is too weak: " + ex.getMessage() + ".", GENERATE);
		}
	}

	private static void requireNamesForSharedAuthority(TlsOptions members, TlsOptions clients) {
		boolean named = !members.allowedCommonNames().isEmpty() || !members.allowedHostnames().isEmpty();
		if (named) {
			return;
		}
		for (X509Certificate memberCa : authorities(members)) {
			if (authorities(clients).stream()
				.anyMatch((clientCa) -> Authorities.includes(memberCa, clientCa)
						|| Authorities.includes(clientCa, memberCa))) {
				throw new InvalidPropertiesException(
						"Both 'kv.cluster.tls.bundle' and 'kv.server.tls.bundle' trust the CA '"
								+ memberCa.getSubjectX500Principal()
								+ "', so the certificate of any client would be that of a member.",
						"Set 'kv.cluster.tls.allowed-common-names' or 'kv.cluster.tls.allowed-hostnames' to the "
								+ "names of the members, or use a CA of their own for them.");
			}
		}
	}

	/**
	 * Returns the CAs of an SSL bundle. Skips a self-signed source, since loading it
	 * would generate the certificate.
	 */
	private static List<X509Certificate> authorities(TlsOptions options) {
		return (options.source() instanceof SslBundleTlsSource bundle) ? Authorities.of(bundle.load().trust())
				: List.of();
	}

	/** Whether {@code https} URLs can be used. */
	boolean hasTls() {
		return this.tls != null;
	}

	/**
	 * Whether TLS uses certificates and therefore requires {@code https} URLs. With a
	 * secret, TLS also works with {@code http} URLs.
	 */
	boolean hasCertificates() {
		return this.tls != null && !isSecret(this.tls);
	}

	private static boolean isSecret(@Nullable TlsOptions tls) {
		return tls != null && tls.source() instanceof ClusterSecret;
	}

	/**
	 * Creates the options of the port.
	 * @param listen the addresses, may be empty
	 * @throws InvalidPropertiesException if unauthenticated callers on other machines
	 * would be accepted
	 */
	PortOptions port(List<PortAddress> listen) {
		List<PortAddress> addresses = isSecret(this.tls) ? listen.stream()
			.map((each) -> new PortAddress(each.address(), each.serves(), Encryption.DEFAULT))
			.toList() : listen;
		PortOptions.Builder builder = PortOptions.builder().listenAddresses(addresses).tls(this.tls);
		PortOptions port = builder.build();
		if (this.insecure) {
			return port;
		}
		if (!port.unprotectedAddresses().isEmpty()) {
			throw new InvalidPropertiesException(exposure(port), remedy(hasCertificates()));
		}
		// Use TLS for http URLs too. Otherwise, any process that listens at another
		// member's http URL could also send requests to this member.
		return (this.tls != null && !port.acceptsClientsWithoutCertificate())
				? builder.tls(this.tls.toBuilder().tlsForAllUrls(true).build()).build() : port;
	}

	/**
	 * Fails if the options restrict client access, but leave the peer port unprotected.
	 * @param users whether users are declared
	 */
	public static void requireProtection(KvServerOptions options, boolean users) {
		if (users) {
			requireProtection(options, "the users of 'kv.server.auth.enabled'");
		}
		if (options.port().listenAddresses().stream().anyMatch(options.port()::requiresCertificate)) {
			requireProtection(options, "'kv.server.tls.client-auth'");
		}
	}

	/**
	 * Fails if the peer port accepts unauthenticated callers, even if it only listens on
	 * the loopback interface.
	 * @param restriction the setting that restricts client access, for the error message
	 */
	public static void requireProtection(KvServerOptions options, String restriction) {
		if (!options.cluster().authAllowed()) {
			throw new InvalidPropertiesException(
					"The port for other members is not protected. Any user of this machine "
							+ "could read and change all data there, and so bypass " + restriction + ".",
					remedy(options.cluster().port().tls() != null));
		}
	}

	private static String remedy(boolean certificates) {
		String protection = certificates
				? "Use 'https' URLs and a 'kv.cluster.tls.bundle' with a trust store, without "
						+ "'plaintext-on-same-port'. Or replace 'kv.cluster.tls' by 'kv.cluster.secret'."
				: "Set 'kv.cluster.secret' to the same secret on all members. " + GENERATE
						+ " Or set 'kv.cluster.tls.bundle'; 'kv.server.tls' does not apply to members.";
		return protection + " Set 'kv.cluster.insecure=true' if a firewall protects the port, and in addition "
				+ "while other members of a running cluster are not protected yet. Put it in a profile unless "
				+ "that holds for every deployment.";
	}

	private static String exposure(PortOptions port) {
		return "Anyone who can connect to the port for other members on " + text(port.unprotectedAddresses())
				+ " can read and change all data of the KV server.";
	}

	/** Logs where a server listens for other members, and how the port is protected. */
	public static void report(KvServer server) {
		PortOptions port = server.options().cluster().port();
		if (port.listenAddresses().isEmpty()) {
			return;
		}
		boolean verified = !port.acceptsClientsWithoutCertificate();
		String protection = "insecure";
		if (verified) {
			protection = isSecret(port.tls()) ? "mutual tls by secret" : "mutual tls";
		}
		logger.info("KV server listens for other members on " + text(server.peerAddresses()) + " (" + protection + ")");
		if (!port.unprotectedAddresses().isEmpty()) {
			logger.warn(exposure(port)
					+ (isSecret(port.tls()) ? " Remove 'kv.cluster.insecure' when all members have the secret."
							: " Protect it with 'kv.cluster.secret'."));
		}
	}

	private static String text(List<? extends SocketAddress> addresses) {
		return addresses.stream().map(PeerSecurity::text).collect(Collectors.joining(", "));
	}

	private static String text(SocketAddress address) {
		if (!(address instanceof InetSocketAddress network)) {
			return "unix:" + address;
		}
		return network.getAddress().isAnyLocalAddress() ? "*:" + network.getPort()
				: NetUtil.toSocketAddressString(network);
	}

}
