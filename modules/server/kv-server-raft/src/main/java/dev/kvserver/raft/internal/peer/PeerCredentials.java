package dev.kvserver.raft.internal.peer;

import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.security.cert.CertificateException;
import java.util.stream.Stream;

import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;

import dev.kvserver.server.failure.TlsException;
import dev.kvserver.server.internal.shared.flags.EtcdUrl;
import dev.kvserver.server.internal.shared.tls.MemberTls;
import dev.kvserver.server.internal.support.tls.ClientCertificates;
import dev.kvserver.server.tls.TlsOptions;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The TLS credentials for connections to other members: the same keys and trusted
 * authorities as on the peer port of this member.
 */
public final class PeerCredentials {

	private static final Logger logger = LoggerFactory.getLogger(PeerCredentials.class);

	private final @Nullable TlsOptions tls;

	private volatile SSLContext context;

	/**
	 * Loads keys and certificates. Blocks.
	 * @param tls the options of the peer port, {@code null} for plaintext
	 */
	PeerCredentials(@Nullable TlsOptions tls) {
		this.tls = tls;
		this.context = MemberTls.context(tls);
	}

	/** Loads keys and certificates again, for later connections. Blocks. */
	void reload() {
		try {
			this.context = MemberTls.context(this.tls);
		}
		catch (TlsException ex) {
			logger.warn("The previous certificate is kept for connections to other members", ex);
		}
	}

	/** The URLs to try for a peer URL, see {@link TlsOptions#urlsOfMember}. */
	Stream<String> urls(String url) {
		return TlsOptions.urlsOfMember(this.tls, url).stream();
	}

	/**
	 * Adds TLS to a connection if the URL requires it. Blocks.
	 * @param socket the connection to the URL, which must be closed to end both
	 * @param url the URL
	 * @return the connection for messages
	 */
	Socket secure(Socket socket, URI url) throws IOException {
		if (!isSecure(url)) {
			return socket;
		}
		String host = EtcdUrl.address(url.toString()).orElseThrow().getHostString();
		SSLSocket secure = (SSLSocket) this.context.getSocketFactory()
			.createSocket(socket, host, socket.getPort(), true);
		SSLParameters parameters = secure.getSSLParameters();
		parameters.setEndpointIdentificationAlgorithm("HTTPS");
		parameters.setApplicationProtocols(new String[] { "h2" });
		secure.setSSLParameters(parameters);
		secure.startHandshake();
		return secure;
	}

	/**
	 * Checks the other side of a connection before this member takes requests from it, as
	 * the peer port would. Blocks. A connection without TLS has no certificate. A
	 * plaintext connection is only opened if the options allow it, see {@link #urls}.
	 * @throws IOException if the certificate is revoked, or its name is not allowed
	 */
	void requireAllowed(Socket socket) throws IOException {
		if (this.tls != null && socket instanceof SSLSocket secure) {
			try {
				ClientCertificates.checkMember(this.tls, secure.getSession());
			}
			catch (CertificateException ex) {
				throw new SSLException(ex);
			}
		}
	}

	public static boolean isSecure(URI url) {
		return "https".equalsIgnoreCase(url.getScheme());
	}

}
