package dev.kvserver.spring.boot.server.internal.ports;

import java.security.cert.X509Certificate;

import org.jspecify.annotations.Nullable;

import org.springframework.web.context.request.RequestAttributes;
import org.springframework.web.context.request.RequestContextHolder;

/**
 * Applies the {@link WebRequestCheck} to the servlet request of the current thread, and
 * fails if there is none. The endpoints call it themselves, so it holds for every path
 * and server. Thread-safe.
 */
public final class ServletRequestCheck {

	/** The attribute that a servlet container sets for a connection with TLS. */
	static final String CIPHER_SUITE = "jakarta.servlet.request.cipher_suite";

	private static final String CERTIFICATES = "jakarta.servlet.request.X509Certificate";

	private final @Nullable WebRequestCheck check;

	public ServletRequestCheck(@Nullable WebRequestCheck check) {
		this.check = check;
	}

	/** Throws if the request is refused. */
	public void run() {
		if (this.check != null) {
			RequestAttributes request = RequestContextHolder.currentRequestAttributes();
			this.check.check(request.getAttribute(CIPHER_SUITE, RequestAttributes.SCOPE_REQUEST) != null,
					(X509Certificate[]) request.getAttribute(CERTIFICATES, RequestAttributes.SCOPE_REQUEST));
		}
	}

}
