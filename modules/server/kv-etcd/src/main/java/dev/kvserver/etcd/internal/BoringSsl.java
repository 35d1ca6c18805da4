package dev.kvserver.etcd.internal;

import java.util.Arrays;

import javax.net.ssl.X509KeyManager;

import dev.kvserver.server.failure.TlsException;
import dev.kvserver.server.internal.shared.tls.SelfSigned;
import dev.kvserver.server.tls.TlsSource;
import io.netty.handler.ssl.OpenSsl;

/**
 * BoringSSL's handshakes take a fraction of the JDK's time, above all soon after the
 * start. It is only used where clients cannot notice it. Unlike etcd, it refuses
 * certificates without the key usage {@code digitalSignature}, lacks some cipher suites,
 * and cannot use an Ed25519 key with TLS 1.2.
 */
final class BoringSsl {

	private BoringSsl() {
	}

	/** Whether it is available on this system, and can use the key of a server. */
	static boolean supports(TlsSource source) {
		return OpenSsl.isAvailable() && (source instanceof SelfSigned || hasUsableKey(source));
	}

	private static boolean hasUsableKey(TlsSource files) {
		try {
			return Arrays.stream(files.load().keys().getKeyManagers())
				.anyMatch((manager) -> manager instanceof X509KeyManager keys
						&& (maySign(keys, "RSA") || maySign(keys, "EC")));
		}
		catch (TlsException ex) {
			// The port reports it when it loads the files.
			return false;
		}
	}

	private static boolean maySign(X509KeyManager keys, String type) {
		String[] aliases = keys.getServerAliases(type, null);
		return aliases != null && Arrays.stream(aliases)
			.map((alias) -> keys.getCertificateChain(alias)[0].getKeyUsage())
			.allMatch((usage) -> usage == null || usage[0]);
	}

}
