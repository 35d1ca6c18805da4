package dev.kvserver.server.tls;

import io.netty.handler.ssl.OpenSsl;

/** The implementation of TLS. */
public enum TlsProvider {

	/** The JDK, which is always available. */
	JDK,
	/** OpenSSL or BoringSSL, which require netty-tcnative on the class path. */
	OPENSSL;

	boolean isAvailable() {
		return this == JDK || OpenSsl.isAvailable();
	}

}
