package dev.kvserver.server.internal.support.tls;

import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSession;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;

import dev.kvserver.server.failure.TlsException;
import dev.kvserver.server.internal.shared.crypto.CertificateNames;
import dev.kvserver.server.internal.shared.crypto.CipherSuites;
import dev.kvserver.server.internal.shared.crypto.KeyChecks;
import dev.kvserver.server.internal.shared.tls.PemFiles;
import dev.kvserver.server.tls.ClientAuthentication;
import dev.kvserver.server.tls.TlsMaterial;
import dev.kvserver.server.tls.TlsOptions;
import dev.kvserver.server.tls.TlsProvider;
import dev.kvserver.server.tls.TlsVersion;
import io.netty.channel.Channel;
import io.netty.handler.ssl.ApplicationProtocolConfig;
import io.netty.handler.ssl.ApplicationProtocolConfig.Protocol;
import io.netty.handler.ssl.ApplicationProtocolConfig.SelectedListenerFailureBehavior;
import io.netty.handler.ssl.ApplicationProtocolConfig.SelectorFailureBehavior;
import io.netty.handler.ssl.ApplicationProtocolNames;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.netty.handler.ssl.SupportedCipherSuiteFilter;
import io.netty.util.AttributeKey;
import org.jspecify.annotations.Nullable;

/**
 * The TLS configuration that the connections of a port share. It is replaced as a whole
 * when keys or certificates are reloaded, which does not affect existing connections.
 * Immutable, except for files that are read again when they have changed: the revocation
 * list, and the certificate and key of {@link PemFiles}. Thread-safe.
 */
public final class TlsContext {

	private static final AttributeKey<String> USER = AttributeKey.valueOf(TlsContext.class, "user");

	private final Map<Protocols, SslContext> contexts;

	private final @Nullable ClientCertificates clients;

	private final boolean verifyClientAddress;

	private final boolean commonNameAsUser;

	private TlsContext(Map<Protocols, SslContext> contexts, @Nullable ClientCertificates clients, TlsOptions options) {
		this.contexts = contexts;
		this.clients = clients;
		this.verifyClientAddress = options.verifyClientAddress();
		this.commonNameAsUser = options.commonNameAsUser();
	}

	/**
	 * Loads keys and certificates. Blocks.
	 * @param options the options
	 * @return the context
	 * @throws TlsException if they cannot be used
	 */
	public static TlsContext open(TlsOptions options) {
		TlsMaterial material = options.source().load();
		KeyChecks.requireKey(material.keys().getKeyManagers());
		ClientCertificates clients = (options.clientAuth() != ClientAuthentication.NONE)
				? new ClientCertificates(options, issuers(material.trust())) : null;
		if (clients != null && options.provider() == TlsProvider.OPENSSL) {
			KeyChecks.requireSigningUsage(material.clientKeys().getKeyManagers());
		}
		Map<Protocols, SslContext> contexts = new EnumMap<>(Protocols.class);
		for (Protocols protocols : Protocols.values()) {
			contexts.put(protocols, open(options, material, clients, protocols));
		}
		return new TlsContext(contexts, clients, options);
	}

	private static SslContext open(TlsOptions options, TlsMaterial material, @Nullable ClientCertificates clients,
			Protocols protocols) {
		try {
			boolean openSsl = options.provider() == TlsProvider.OPENSSL;
			SslContextBuilder builder = SslContextBuilder.forServer(material.keys())
				.sslProvider(openSsl ? SslProvider.OPENSSL : SslProvider.JDK)
				.protocols(protocols(options, material))
				.ciphers(CipherSuites.enabled(ciphers(options, material), openSsl), SupportedCipherSuiteFilter.INSTANCE)
				.applicationProtocolConfig(protocols(protocols));
			if (clients != null) {
				builder.clientAuth(clientAuth(options.clientAuth()))
					.trustManager(new CheckingTrustManager(issuers(material.trust()), clients));
			}
			return builder.build();
		}
		catch (SSLException | IllegalArgumentException ex) {
			throw new TlsException("Invalid TLS configuration: " + ex.getMessage(), ex);
		}
	}

	private static List<String> protocols(TlsOptions options, TlsMaterial material) {
		List<String> protocols = new ArrayList<>();
		for (TlsVersion version : TlsVersion.values()) {
			boolean tooNew = options.maxVersion() != null && version.compareTo(options.maxVersion()) > 0;
			boolean wanted = material.protocols().isEmpty() || material.protocols().contains(version.protocol());
			if (version.compareTo(options.minVersion()) >= 0 && !tooNew && wanted) {
				protocols.add(version.protocol());
			}
		}
		if (protocols.isEmpty()) {
			throw new TlsException("No TLS version is enabled: " + material.protocols() + " are all below "
					+ options.minVersion() + " or above " + options.maxVersion());
		}
		return protocols;
	}

	private static List<String> ciphers(TlsOptions options, TlsMaterial material) {
		if (material.ciphers().isEmpty()) {
			return options.ciphers();
		}
		if (options.minVersion() == TlsVersion.TLS1_3) {
			throw new TlsException("The ciphers of TLS 1.3 cannot be configured");
		}
		return options.ciphers().isEmpty() ? material.ciphers() : options.ciphers();
	}

	/** As in etcd, HTTP/2 is preferred. */
	private static ApplicationProtocolConfig protocols(Protocols protocols) {
		List<String> names = switch (protocols) {
			case GRPC_AND_HTTP -> List.of(ApplicationProtocolNames.HTTP_2, ApplicationProtocolNames.HTTP_1_1);
			case GRPC -> List.of(ApplicationProtocolNames.HTTP_2);
			case HTTP -> List.of(ApplicationProtocolNames.HTTP_1_1);
		};
		return new ApplicationProtocolConfig(Protocol.ALPN, SelectorFailureBehavior.NO_ADVERTISE,
				SelectedListenerFailureBehavior.ACCEPT, names);
	}

	private static ClientAuth clientAuth(ClientAuthentication wanted) {
		return (wanted == ClientAuthentication.REQUIRE) ? ClientAuth.REQUIRE : ClientAuth.OPTIONAL;
	}

	static X509TrustManager issuers(@Nullable TrustManagerFactory trust) {
		TrustManager[] managers = (trust != null) ? trust.getTrustManagers() : new TrustManager[0];
		for (TrustManager manager : managers) {
			if (manager instanceof X509TrustManager x509) {
				return x509;
			}
		}
		throw new TlsException("Client certificates are enabled, but there are no trusted CA certificates");
	}

	/**
	 * Returns Netty's context for new connections.
	 * @param protocols the protocols to offer
	 * @return Netty's context
	 */
	public SslContext netty(Protocols protocols) {
		return Objects.requireNonNull(this.contexts.get(protocols));
	}

	/**
	 * Whether a client has to be checked after its handshake.
	 * @param session the session
	 * @return {@code false} if it has no certificate or certificates are not requested
	 */
	public boolean mustCheck(SSLSession session) {
		return this.clients != null && ClientCertificates.of(session).length > 0;
	}

	/**
	 * Checks a client after its handshake. May block to read a changed revocation list,
	 * or on DNS.
	 * @param session the session
	 * @param remote the address of the client
	 * @throws CertificateException if the client is not, or no longer, allowed
	 */
	public void check(SSLSession session, SocketAddress remote) throws CertificateException {
		X509Certificate[] chain = ClientCertificates.of(session);
		if (this.clients != null && chain.length > 0) {
			this.clients.check(chain);
			if (this.verifyClientAddress && remote instanceof InetSocketAddress client) {
				ClientAddress.check(chain[0], client.getAddress());
			}
		}
	}

	/**
	 * Records the user of an accepted connection for {@link #user}, if common names are
	 * used as user names.
	 * @param channel the connection
	 * @param session its session after the handshake
	 */
	public void identify(Channel channel, SSLSession session) {
		X509Certificate[] chain = ClientCertificates.of(session);
		if (this.commonNameAsUser && chain.length > 0) {
			channel.attr(USER).set(CertificateNames.commonName(chain[0]));
		}
	}

	/**
	 * The user that the certificate of a client names.
	 * @param channel the connection, after its handshake if it has one
	 * @return the common name, empty if the certificate has none; {@code null} if there
	 * is no certificate, or if common names are not used as user names
	 */
	public static @Nullable String user(Channel channel) {
		return channel.hasAttr(USER) ? channel.attr(USER).get() : null;
	}

	/** The protocols that a listener offers. */
	public enum Protocols {

		/** HTTP/2 with gRPC, and HTTP/1. */
		GRPC_AND_HTTP,
		/** HTTP/2 with gRPC. */
		GRPC,
		/** HTTP/1. */
		HTTP

	}

}
