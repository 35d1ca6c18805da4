package dev.kvserver.server.internal.support.tls;

import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Duration;

import javax.net.ssl.SSLSession;
import javax.net.ssl.X509TrustManager;

import com.google.common.base.Supplier;
import com.google.common.base.Suppliers;
import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

import dev.kvserver.server.failure.TlsException;
import dev.kvserver.server.internal.shared.crypto.CertificateNames;
import dev.kvserver.server.internal.support.metrics.LimitedLogger;
import dev.kvserver.server.tls.TlsOptions;

import static java.util.Objects.requireNonNull;

/**
 * Determines the common names of clients that connect through another server. That server
 * may trust other authorities, or even any certificate, and a client named {@code root}
 * has all permissions. A name is therefore only used if the client port would accept the
 * client's certificate. Thread-safe.
 */
public final class CertifiedNames {

	private static final Logger logger = LimitedLogger.getLogger(CertifiedNames.class);

	/** How long the authorities are used before they are loaded again. */
	private static final Duration KEPT = Duration.ofSeconds(30);

	private final Supplier<X509TrustManager> trust;

	/** As on the client port, an accepted connection outlives its certificate. */
	private final Cache<Object, String> accepted = CacheBuilder.newBuilder().weakKeys().build();

	/** Takes the options of a client port that asks for certificates. */
	public CertifiedNames(TlsOptions options) {
		this.trust = Suppliers.memoizeWithExpiration(() -> {
			X509TrustManager issuers = TlsContext.issuers(options.source().load().trust());
			return new CheckingTrustManager(issuers, new ClientCertificates(options, issuers));
		}, KEPT);
	}

	/**
	 * Returns the common name of a client. May block to read files.
	 * @param connection identifies the connection, since another connection can resume
	 * the same session
	 * @return {@code null} if the client has no certificate that the client port accepts
	 */
	public @Nullable String of(Object connection, SSLSession session) {
		return this.accepted.asMap().computeIfAbsent(connection, (key) -> verify(ClientCertificates.of(session)));
	}

	private @Nullable String verify(X509Certificate[] chain) {
		if (chain.length == 0) {
			return null;
		}
		try {
			requireNonNull(this.trust.get()).checkClientTrusted(chain, chain[0].getPublicKey().getAlgorithm());
			return CertificateNames.commonName(chain[0]);
		}
		catch (CertificateException | TlsException ex) {
			logger.warn("The TLS settings refuse a client certificate on another server: {}", ex.getMessage());
			return null;
		}
	}

}
