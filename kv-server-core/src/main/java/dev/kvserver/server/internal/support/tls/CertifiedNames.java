package dev.kvserver.server.internal.support.tls;

import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.Optional;

import javax.net.ssl.SSLSession;
import javax.net.ssl.X509TrustManager;

import com.google.common.base.Supplier;
import com.google.common.base.Suppliers;
import com.google.common.cache.CacheBuilder;
import com.google.common.cache.CacheLoader;
import com.google.common.cache.LoadingCache;
import dev.kvserver.server.failure.TlsException;
import dev.kvserver.server.internal.support.crypto.CertificateNames;
import dev.kvserver.server.internal.support.metrics.LimitedLogger;
import dev.kvserver.server.tls.TlsOptions;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

import static java.util.Objects.requireNonNull;

/**
 * Finds the common names of the clients of another server. That server may trust other
 * authorities, or any certificate, and whoever has the name {@code root} may do
 * everything. So a name only counts if the client port would accept its certificate.
 * Thread-safe.
 */
public final class CertifiedNames {

	private static final Logger logger = LimitedLogger.getLogger(CertifiedNames.class);

	/** How long authorities and results are used before they are determined again. */
	private static final Duration KEPT = Duration.ofSeconds(30);

	private static final int SESSIONS_MAX = 10_000;

	private final Supplier<X509TrustManager> trust;

	private final LoadingCache<SSLSession, Optional<String>> names = CacheBuilder.newBuilder()
		.weakKeys()
		.maximumSize(SESSIONS_MAX)
		.expireAfterWrite(KEPT)
		.build(CacheLoader.from(this::verify));

	/** Takes the options of a client port that asks for certificates. */
	public CertifiedNames(TlsOptions options) {
		this.trust = Suppliers
			.memoizeWithExpiration(() -> new CheckingTrustManager(TlsContext.issuers(options.source().load().trust()),
					new ClientCertificates(options)), KEPT);
	}

	/**
	 * Returns the common name of a client. May block to read files.
	 * @return {@code null} if the client has no certificate that the client port accepts
	 */
	public @Nullable String of(SSLSession session) {
		return this.names.getUnchecked(session).orElse(null);
	}

	private Optional<String> verify(SSLSession session) {
		X509Certificate[] chain = ClientCertificates.of(session);
		if (chain.length == 0) {
			return Optional.empty();
		}
		try {
			requireNonNull(this.trust.get()).checkClientTrusted(chain, chain[0].getPublicKey().getAlgorithm());
			return Optional.of(CertificateNames.commonName(chain[0]));
		}
		catch (CertificateException | TlsException ex) {
			logger.warn("A certificate names no user, since the client port would refuse it: {}", ex.getMessage());
			return Optional.empty();
		}
	}

}
