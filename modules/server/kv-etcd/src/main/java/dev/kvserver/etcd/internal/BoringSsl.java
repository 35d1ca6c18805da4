package dev.kvserver.etcd.internal;

import java.util.Arrays;

import javax.net.ssl.X509KeyManager;

import dev.kvserver.server.failure.TlsException;
import dev.kvserver.server.internal.shared.tls.SelfSigned;
import dev.kvserver.server.tls.TlsSource;
import io.netty.handler.ssl.OpenSsl;

/**
 * BoringSSL's handshakes take a fraction of the JDK's time, above all soon after the
 * start. It is only used where clients cannot notice it. Unlike etcd, it refuses client
 * certificates without the key usage {@code digitalSignature}, lacks some cipher suites,
 * and cannot use an Ed25519 key with TLS 1.2.
 */
final class BoringSsl {

	private BoringSsl() {
	}

	/** Whether it is available on this system, and can use the key of a server. */
	static boolean supports(TlsSource source) {
		return OpenSsl.isAvailable() && (source instanceof SelfSigned || hasRsaOrEcKey(source));
	}

	private static boolean hasRsaOrEcKey(TlsSource files) {
		try {
			return Arrays.stream(files.load().keys().getKeyManagers())
				.anyMatch((manager) -> manager instanceof X509KeyManager keys
						&& (keys.getServerAliases("RSA", null) != null || keys.getServerAliases("EC", null) != null));
		}
		catch (TlsException ex) {
			// The port reports it when it loads the files.
			return false;
		}
	}

}
