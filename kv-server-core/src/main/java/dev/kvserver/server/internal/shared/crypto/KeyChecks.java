package dev.kvserver.server.internal.shared.crypto;

import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.Signature;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;

import javax.net.ssl.KeyManager;
import javax.net.ssl.X509KeyManager;

import dev.kvserver.server.failure.TlsException;

/** Checks that private keys can be used with their certificates. */
public final class KeyChecks {

	/** The types of keys that a server can have. */
	private static final List<String> KEY_TYPES = List.of("EC", "RSA", "EdDSA", "Ed25519", "RSASSA-PSS", "DSA");

	private KeyChecks() {
	}

	/** Without these checks, the server would start, but all handshakes would fail. */
	public static void requireKey(KeyManager... managers) {
		boolean found = false;
		for (KeyManager manager : managers) {
			if (manager instanceof X509KeyManager x509) {
				for (String alias : aliases(x509)) {
					requireMatch(x509.getPrivateKey(alias), x509.getCertificateChain(alias)[0]);
					found = true;
				}
			}
		}
		if (!found) {
			throw new TlsException("There is no private key with a certificate");
		}
	}

	/**
	 * Requires the key usage {@code digitalSignature}, which BoringSSL expects of peers.
	 * Checks the local certificate, since peers usually have the same key usage.
	 */
	public static void requireSigningUsage(KeyManager... managers) {
		for (KeyManager manager : managers) {
			if (manager instanceof X509KeyManager keys && aliases(keys).stream()
				.map((alias) -> keys.getCertificateChain(alias)[0].getKeyUsage())
				.anyMatch((usage) -> usage != null && !usage[0])) {
				throw new TlsException("The certificate lacks the key usage digitalSignature, and BoringSSL "
						+ "refuses clients and members with such certificates. Set the 'provider' of "
						+ "'kv.server.tls' or 'kv.cluster.tls' to 'jdk', or remove the flag --tls-provider");
			}
		}
	}

	private static List<String> aliases(X509KeyManager keys) {
		return KEY_TYPES.stream()
			.map((type) -> keys.getServerAliases(type, null))
			.filter(Objects::nonNull)
			.flatMap(Arrays::stream)
			.toList();
	}

	private static void requireMatch(PrivateKey key, X509Certificate certificate) {
		String algorithm = switch (key.getAlgorithm()) {
			case "RSA" -> "SHA256withRSA";
			case "EC" -> "SHA256withECDSA";
			default -> null;
		};
		try {
			if (algorithm == null) {
				return;
			}
			Signature signature = Signature.getInstance(algorithm);
			signature.initSign(key);
			byte[] signed = signature.sign();
			signature.initVerify(certificate.getPublicKey());
			if (!signature.verify(signed)) {
				throw new TlsException(
						"The private key does not match the certificate of " + certificate.getSubjectX500Principal());
			}
		}
		catch (GeneralSecurityException ex) {
			throw new TlsException("The private key cannot be used: " + ex, ex);
		}
	}

}
