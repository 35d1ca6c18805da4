package dev.kvserver.spring.boot.server.internal.ports;

import java.security.cert.X509Certificate;
import java.util.function.Predicate;

import dev.kvserver.server.internal.access.SecurityInterceptors;
import dev.kvserver.server.tls.ClientAuthentication;
import dev.kvserver.server.tls.TlsOptions;
import org.jspecify.annotations.Nullable;

import org.springframework.http.HttpStatus;
import org.springframework.web.server.ResponseStatusException;

/**
 * Refuses a web request that lacks the TLS or the certificate that the client port
 * demands. The scheme and {@code isSecure()} do not count, since a client can set them
 * with the headers of a proxy. Thread-safe, and may block to read files.
 */
public final class WebRequestCheck {

	/** None unless the client port requires certificates. */
	private final @Nullable Predicate<X509Certificate[]> accepted;

	WebRequestCheck(TlsOptions demanded) {
		this.accepted = (demanded.clientAuth() == ClientAuthentication.REQUIRE)
				? SecurityInterceptors.acceptedCertificates(demanded) : null;
	}

	/** Throws a {@link ResponseStatusException} if the request is refused. */
	void check(boolean tls, X509Certificate @Nullable [] chain) {
		if (!tls) {
			throw refusal("a connection with TLS");
		}
		if (this.accepted != null && (chain == null || !this.accepted.test(chain))) {
			throw refusal("an accepted client certificate");
		}
	}

	private static ResponseStatusException refusal(String missing) {
		return new ResponseStatusException(HttpStatus.FORBIDDEN, "'kv.server.tls' requires " + missing);
	}

}
