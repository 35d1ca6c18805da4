package dev.kvserver.api.internal.tls;

import java.net.Socket;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

import javax.net.ssl.SNIHostName;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSession;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedTrustManager;

import org.jspecify.annotations.Nullable;

/**
 * Verifies servers whose host names Go accepts and the JDK does not, such as
 * {@code stack_etcd_1}. The JDK rejects every certificate for such a host. In that case,
 * the chain is verified as usual, and this class compares the name by Go's rules. For all
 * hosts, this class accepts the same key usages as Go; see {@link SigningCertificate}.
 * Thread-safe.
 */
public final class ServerTrustManager extends X509ExtendedTrustManager {

	private static final Integer DNS_NAME = 2;

	private final X509ExtendedTrustManager delegate;

	private final ChainCheck further;

	private ServerTrustManager(X509ExtendedTrustManager delegate, ChainCheck further) {
		this.delegate = delegate;
		this.further = further;
	}

	/**
	 * Wraps trust managers so that they support all host names.
	 * @param managers the trust managers, {@code null} for the JDK's defaults
	 * @return the trust managers to use instead
	 * @throws IllegalStateException if the JDK's trusted certificate authorities cannot
	 * be loaded
	 */
	public static TrustManager[] of(TrustManager @Nullable [] managers) {
		return of(managers, (chain, trust) -> {
		});
	}

	/**
	 * Like {@link #of(TrustManager[])}, with a further check of each server that the
	 * trust managers have accepted.
	 */
	public static TrustManager[] of(TrustManager @Nullable [] managers, ChainCheck further) {
		return Stream.of((managers != null) ? managers : ofJava())
			.map((each) -> (each instanceof X509ExtendedTrustManager extended)
					? new ServerTrustManager(extended, further) : each)
			.toArray(TrustManager[]::new);
	}

	private static TrustManager[] ofJava() {
		try {
			TrustManagerFactory factory = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
			factory.init((KeyStore) null);
			return factory.getTrustManagers();
		}
		catch (GeneralSecurityException ex) {
			throw new IllegalStateException("The authorities that Java trusts cannot be loaded", ex);
		}
	}

	/**
	 * Compares a name in a certificate with a host, as Go does. The comparison ignores
	 * case and a trailing dot, and {@code *} can replace the first label.
	 * @param pattern a DNS name from a certificate
	 * @param host the name of the host
	 * @return whether the certificate is for the host
	 */
	public static boolean matches(String pattern, String host) {
		String wanted = withoutDot(host);
		String offered = withoutDot(pattern);
		if (wanted.isEmpty() || offered.isEmpty()) {
			return false;
		}
		int dot = wanted.indexOf('.');
		return offered.equals(wanted)
				|| (dot > 0 && offered.startsWith("*.") && offered.substring(1).equals(wanted.substring(dot)));
	}

	private static String withoutDot(String name) {
		String lower = name.toLowerCase(Locale.ROOT);
		return lower.endsWith(".") ? lower.substring(0, lower.length() - 1) : lower;
	}

	@Override
	public void checkServerTrusted(X509Certificate[] chain, String type, Socket socket) throws CertificateException {
		if (socket instanceof SSLSocket secure && matchesNonSniHost(chain[0], secure.getHandshakeSession())) {
			this.delegate.checkServerTrusted(SigningCertificate.inChain(chain), type);
		}
		else {
			this.delegate.checkServerTrusted(SigningCertificate.inChain(chain), type, socket);
		}
		this.further.check(chain, this.delegate);
	}

	@Override
	public void checkServerTrusted(X509Certificate[] chain, String type, SSLEngine engine) throws CertificateException {
		if (matchesNonSniHost(chain[0], engine.getHandshakeSession())) {
			this.delegate.checkServerTrusted(SigningCertificate.inChain(chain), type);
		}
		else {
			this.delegate.checkServerTrusted(SigningCertificate.inChain(chain), type, engine);
		}
		this.further.check(chain, this.delegate);
	}

	private static boolean matchesNonSniHost(X509Certificate certificate, @Nullable SSLSession session)
			throws CertificateException {
		String peer = (session != null) ? session.getPeerHost() : null;
		if (peer == null || isValidSniName(peer)) {
			return false;
		}
		// Strip the port, which gRPC does not remove if the host name is invalid in a
		// URI.
		String host = peer.replaceFirst(":\\d+$", "");
		Collection<List<?>> names = certificate.getSubjectAlternativeNames();
		return names != null && !host.contains(":") && names.stream()
			.anyMatch((name) -> DNS_NAME.equals(name.get(0)) && matches(String.valueOf(name.get(1)), host));
	}

	private static boolean isValidSniName(String host) {
		try {
			return !new SNIHostName(host).getAsciiName().isEmpty();
		}
		catch (IllegalArgumentException ex) {
			return false;
		}
	}

	@Override
	public void checkServerTrusted(X509Certificate[] chain, String type) throws CertificateException {
		this.delegate.checkServerTrusted(SigningCertificate.inChain(chain), type);
		this.further.check(chain, this.delegate);
	}

	@Override
	public void checkClientTrusted(X509Certificate[] chain, String type, Socket socket) throws CertificateException {
		this.delegate.checkClientTrusted(chain, type, socket);
	}

	@Override
	public void checkClientTrusted(X509Certificate[] chain, String type, SSLEngine engine) throws CertificateException {
		this.delegate.checkClientTrusted(chain, type, engine);
	}

	@Override
	public void checkClientTrusted(X509Certificate[] chain, String type) throws CertificateException {
		this.delegate.checkClientTrusted(chain, type);
	}

	@Override
	public X509Certificate[] getAcceptedIssuers() {
		return this.delegate.getAcceptedIssuers();
	}

	/**
	 * Checks the certificates of a server, given the trust manager that accepted them.
	 */
	@FunctionalInterface
	public interface ChainCheck {

		void check(X509Certificate[] chain, X509ExtendedTrustManager trust) throws CertificateException;

	}

}
