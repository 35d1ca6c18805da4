package dev.kvserver.server.internal.shared.crypto;

import java.security.NoSuchAlgorithmException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

import javax.net.ssl.SSLContext;

import io.netty.handler.codec.http2.Http2SecurityUtil;
import io.netty.handler.ssl.OpenSsl;

import dev.kvserver.server.failure.TlsException;

/**
 * Translates names of cipher suites. Go, and therefore etcd, mostly uses the same names
 * as the JDK, but omits the hash after ChaCha20, and uses {@code TLS_} for some names
 * that start with {@code SSL_} in the JDK.
 */
public final class CipherSuites {

	private static final Map<String, String> GO_NAMES = Map.of("TLS_ECDHE_RSA_WITH_CHACHA20_POLY1305",
			"TLS_ECDHE_RSA_WITH_CHACHA20_POLY1305_SHA256", "TLS_ECDHE_ECDSA_WITH_CHACHA20_POLY1305",
			"TLS_ECDHE_ECDSA_WITH_CHACHA20_POLY1305_SHA256");

	/** As in Go, these are always enabled and cannot be configured. */
	private static final List<String> TLS_1_3 = List.of("TLS_AES_128_GCM_SHA256", "TLS_AES_256_GCM_SHA384",
			"TLS_CHACHA20_POLY1305_SHA256");

	private CipherSuites() {
	}

	/**
	 * Returns the cipher suites to enable.
	 * @param chosen the configured suites, or an empty list for the suites that HTTP/2
	 * recommends
	 * @param openSsl whether OpenSSL is used instead of the JDK
	 * @return the JDK's names, including those of TLS 1.3; some may not be supported
	 */
	public static List<String> enabled(List<String> chosen, boolean openSsl) {
		if (chosen.isEmpty()) {
			return Http2SecurityUtil.CIPHERS;
		}
		return Stream.concat(TLS_1_3.stream(), jdkNames(chosen, openSsl).stream()).distinct().toList();
	}

	/**
	 * Translates names to those of the JDK.
	 * @param names names of the JDK or of Go
	 * @param openSsl whether OpenSSL has to support them, instead of the JDK
	 * @return the names in the same order
	 * @throws IllegalArgumentException with the first name that is unknown, or disabled
	 * because it is too weak
	 */
	public static List<String> jdkNames(List<String> names, boolean openSsl) {
		if (names.isEmpty()) {
			return List.of();
		}
		Set<String> supported = supported(openSsl);
		return names.stream().map((name) -> jdkName(name, supported)).toList();
	}

	private static String jdkName(String name, Set<String> supported) {
		String stripped = name.strip();
		String full = GO_NAMES.getOrDefault(stripped, stripped);
		if (supported.contains(full)) {
			return full;
		}
		String renamed = full.startsWith("TLS_") ? "SSL_" + full.substring(4) : full.replaceFirst("^SSL_", "TLS_");
		if (supported.contains(renamed)) {
			return renamed;
		}
		throw new IllegalArgumentException("ciphers: " + name + " is not supported (supported: " + supported + ")");
	}

	private static Set<String> supported(boolean openSsl) {
		if (openSsl) {
			return OpenSsl.availableJavaCipherSuites();
		}
		try {
			return new TreeSet<>(List.of(SSLContext.getDefault().getSupportedSSLParameters().getCipherSuites()));
		}
		catch (NoSuchAlgorithmException ex) {
			throw new TlsException("The JDK has no TLS", ex);
		}
	}

}
