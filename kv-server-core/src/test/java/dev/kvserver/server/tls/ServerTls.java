package dev.kvserver.server.tls;

import java.security.GeneralSecurityException;

import io.netty.pkitesting.X509Bundle;

import dev.kvserver.testing.Certificates;

/** The TLS settings of a server that trusts the authority of a test. */
public final class ServerTls {

	private ServerTls() {
	}

	/** Returns options with a new certificate for localhost. */
	public static TlsOptions.Builder options(Certificates certificates) {
		TlsMaterial material = material(certificates, certificates.server());
		return TlsOptions.builder(() -> material);
	}

	public static TlsMaterial material(Certificates trusted, X509Bundle own) {
		try {
			return TlsMaterial.of(own.toKeyManagerFactory(), trusted.authority().toTrustManagerFactory());
		}
		catch (GeneralSecurityException ex) {
			throw new AssertionError(ex);
		}
	}

}
