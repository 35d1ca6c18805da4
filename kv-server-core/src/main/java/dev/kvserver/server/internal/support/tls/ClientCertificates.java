package dev.kvserver.server.internal.support.tls;

import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.List;

import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import javax.net.ssl.X509TrustManager;

import org.jspecify.annotations.Nullable;

import dev.kvserver.server.failure.TlsException;
import dev.kvserver.server.internal.shared.crypto.CertificateNames;
import dev.kvserver.server.internal.shared.crypto.IssuerRestrictions;
import dev.kvserver.server.tls.ClientAuthentication;
import dev.kvserver.server.tls.TlsOptions;

/**
 * Checks whether a client with a trusted certificate is allowed to connect. This happens
 * during the handshake, so that the client receives an alert, and again after the
 * handshake: a client that resumes a session sends no certificate, and its certificate
 * may have been revoked since. Thread-safe.
 */
public final class ClientCertificates {

	private final List<String> commonNames;

	private final List<String> hostnames;

	private final @Nullable RevocationList revoked;

	/**
	 * Provides the trusted authorities; {@code null} if the issuers are already checked.
	 */
	private final @Nullable X509TrustManager trust;

	ClientCertificates(TlsOptions options, @Nullable X509TrustManager trust) {
		this.trust = trust;
		this.commonNames = options.allowedCommonNames();
		this.hostnames = options.allowedHostnames();
		this.revoked = (options.revocationList() != null) ? RevocationList.open(options.revocationList()) : null;
	}

	/**
	 * Checks the remote member of an outgoing connection, before this member accepts
	 * requests from it. Like a client's certificate, the member's certificate must have
	 * an allowed name and must not be revoked. Blocks to read the revocation list.
	 * @param options the options of the peer port
	 * @param session the session, in which the certificate was verified
	 * @throws CertificateException if the member is not allowed
	 * @throws TlsException if the revocation list cannot be read
	 */
	public static void checkMember(TlsOptions options, SSLSession session) throws CertificateException {
		if (options.clientAuth() != ClientAuthentication.NONE) {
			new ClientCertificates(options, null).check(of(session));
		}
	}

	/**
	 * Checks a client.
	 * @param chain the certificate of the client, followed by its issuers' certificates
	 * @throws CertificateException if the client is rejected, with the reason
	 */
	void check(X509Certificate[] chain) throws CertificateException {
		X509Certificate own = chain[0];
		own.checkValidity();
		if (this.trust != null) {
			IssuerRestrictions.CLIENT.check(chain, this.trust.getAcceptedIssuers());
		}
		if (!this.commonNames.isEmpty() && !this.commonNames.contains(CertificateNames.commonName(own))) {
			throw new CertificateException("client certificate authentication failed: its common name is not allowed");
		}
		if (!this.hostnames.isEmpty() && !matchesAllowedHost(own)) {
			throw new CertificateException("client certificate authentication failed: its host names are not allowed");
		}
		if (this.revoked != null) {
			this.revoked.check(chain);
		}
	}

	private boolean matchesAllowedHost(X509Certificate certificate) throws CertificateException {
		for (String host : this.hostnames) {
			if (CertificateNames.isValidFor(certificate, host)) {
				return true;
			}
		}
		return false;
	}

	/** The certificate chain of a client, empty if it has no certificate. */
	static X509Certificate[] of(SSLSession session) {
		try {
			Certificate[] chain = session.getPeerCertificates();
			return Arrays.copyOf(chain, chain.length, X509Certificate[].class);
		}
		catch (SSLPeerUnverifiedException ex) {
			return new X509Certificate[0];
		}
	}

}
