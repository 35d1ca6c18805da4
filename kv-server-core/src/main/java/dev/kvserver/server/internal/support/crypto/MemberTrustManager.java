package dev.kvserver.server.internal.support.crypto;

import java.net.Socket;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.stream.Stream;

import javax.net.ssl.SSLEngine;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509ExtendedTrustManager;

/**
 * Adds {@link IssuerRestrictions} to the checks on outgoing connections to other members,
 * since the remote member can send requests over the same connection. Thread-safe.
 */
public final class MemberTrustManager extends X509ExtendedTrustManager {

	private final X509ExtendedTrustManager delegate;

	private MemberTrustManager(X509ExtendedTrustManager delegate) {
		this.delegate = delegate;
	}

	/**
	 * Adds the checks to trust managers.
	 * @param managers the trust managers
	 * @return the trust managers to use instead
	 */
	public static TrustManager[] of(TrustManager[] managers) {
		return Stream.of(managers)
			.map((each) -> (each instanceof X509ExtendedTrustManager extended) ? new MemberTrustManager(extended)
					: each)
			.toArray(TrustManager[]::new);
	}

	@Override
	public void checkServerTrusted(X509Certificate[] chain, String type, SSLEngine engine) throws CertificateException {
		this.delegate.checkServerTrusted(chain, type, engine);
		IssuerRestrictions.SERVER.check(chain, getAcceptedIssuers());
	}

	@Override
	public void checkServerTrusted(X509Certificate[] chain, String type, Socket socket) throws CertificateException {
		this.delegate.checkServerTrusted(chain, type, socket);
		IssuerRestrictions.SERVER.check(chain, getAcceptedIssuers());
	}

	@Override
	public void checkServerTrusted(X509Certificate[] chain, String type) throws CertificateException {
		this.delegate.checkServerTrusted(chain, type);
		IssuerRestrictions.SERVER.check(chain, getAcceptedIssuers());
	}

	@Override
	public void checkClientTrusted(X509Certificate[] chain, String type, SSLEngine engine) throws CertificateException {
		this.delegate.checkClientTrusted(chain, type, engine);
	}

	@Override
	public void checkClientTrusted(X509Certificate[] chain, String type, Socket socket) throws CertificateException {
		this.delegate.checkClientTrusted(chain, type, socket);
	}

	@Override
	public void checkClientTrusted(X509Certificate[] chain, String type) throws CertificateException {
		this.delegate.checkClientTrusted(chain, type);
	}

	@Override
	public X509Certificate[] getAcceptedIssuers() {
		return this.delegate.getAcceptedIssuers();
	}

}
