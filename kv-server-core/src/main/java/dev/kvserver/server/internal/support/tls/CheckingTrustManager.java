package dev.kvserver.server.internal.support.tls;

import java.net.Socket;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;

import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedTrustManager;
import javax.net.ssl.X509TrustManager;

import dev.kvserver.api.internal.tls.SigningCertificate;

/**
 * Adds the checks of {@link ClientCertificates} to another trust manager. Thread-safe.
 */
final class CheckingTrustManager extends X509ExtendedTrustManager {

	private final X509TrustManager delegate;

	private final ClientCertificates clients;

	CheckingTrustManager(X509TrustManager delegate, ClientCertificates clients) {
		this.delegate = delegate;
		this.clients = clients;
	}

	@Override
	public void checkClientTrusted(X509Certificate[] chain, String type, SSLEngine engine) throws CertificateException {
		if (this.delegate instanceof X509ExtendedTrustManager extended) {
			extended.checkClientTrusted(SigningCertificate.inChain(chain), type, engine);
		}
		else {
			this.delegate.checkClientTrusted(SigningCertificate.inChain(chain), type);
		}
		this.clients.check(chain);
	}

	@Override
	public void checkClientTrusted(X509Certificate[] chain, String type, Socket socket) throws CertificateException {
		checkClientTrusted(chain, type);
	}

	@Override
	public void checkClientTrusted(X509Certificate[] chain, String type) throws CertificateException {
		this.delegate.checkClientTrusted(SigningCertificate.inChain(chain), type);
		this.clients.check(chain);
	}

	@Override
	public void checkServerTrusted(X509Certificate[] chain, String type, SSLEngine engine) throws CertificateException {
		throw notSupported();
	}

	@Override
	public void checkServerTrusted(X509Certificate[] chain, String type, Socket socket) throws CertificateException {
		throw notSupported();
	}

	@Override
	public void checkServerTrusted(X509Certificate[] chain, String type) throws CertificateException {
		throw notSupported();
	}

	private static CertificateException notSupported() {
		return new CertificateException("Only client certificates can be checked");
	}

	@Override
	public X509Certificate[] getAcceptedIssuers() {
		return this.delegate.getAcceptedIssuers();
	}

}
