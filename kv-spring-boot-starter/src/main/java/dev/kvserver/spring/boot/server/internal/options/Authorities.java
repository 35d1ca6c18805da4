package dev.kvserver.spring.boot.server.internal.options;

import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.stream.Stream;

import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;

import org.jspecify.annotations.Nullable;

/** The certificate authorities (CAs) that a port trusts. */
public final class Authorities {

	private Authorities() {
	}

	/**
	 * Returns the CAs that an initialized factory trusts, or an empty list if the factory
	 * is {@code null}.
	 */
	public static List<X509Certificate> of(@Nullable TrustManagerFactory trust) {
		if (trust == null) {
			return List.of();
		}
		return Stream.of(trust.getTrustManagers())
			.filter(X509TrustManager.class::isInstance)
			.flatMap((manager) -> Stream.of(((X509TrustManager) manager).getAcceptedIssuers()))
			.toList();
	}

	/**
	 * Whether {@code other} has the same key as {@code authority}, or was issued by it.
	 */
	public static boolean includes(X509Certificate authority, X509Certificate other) {
		try {
			other.verify(authority.getPublicKey());
			return true;
		}
		catch (GeneralSecurityException ex) {
			return other.getPublicKey().equals(authority.getPublicKey());
		}
	}

}
