package dev.kvserver.server.internal.shared.tls;

import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.Key;
import java.security.KeyPair;
import java.security.MessageDigest;
import java.security.PublicKey;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;

import javax.crypto.Mac;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;
import javax.crypto.spec.SecretKeySpec;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedTrustManager;

import dev.kvserver.api.internal.SavedText;
import dev.kvserver.server.failure.TlsException;
import dev.kvserver.server.internal.shared.crypto.CertificateNames;
import dev.kvserver.server.tls.ClientAuthentication;
import dev.kvserver.server.tls.TlsMaterial;
import dev.kvserver.server.tls.TlsOptions;
import dev.kvserver.server.tls.TlsSource;
import dev.kvserver.server.tls.TlsVersion;
import io.netty.handler.ssl.util.TrustManagerFactoryWrapper;
import org.jspecify.annotations.Nullable;

/**
 * Mutual TLS between members that share a secret, without a certificate authority.
 * Thread-safe.
 * <p>
 * Each process generates a key pair, which it only keeps in memory, and a self-signed
 * certificate. For each of its secrets, the certificate has a proof in the form of a host
 * name: <pre>
 *   proof = HMAC-SHA256(PBKDF2(secret), public key)
 * </pre> The other side accepts the certificate if it can reproduce one of the proofs
 * with one of its own secrets. TLS itself then verifies that the sender has the private
 * key, so a copied certificate or proof is useless. Addresses and clocks do not matter.
 * <p>
 * Anyone who can connect receives a certificate, and can test guesses against it. So a
 * secret must be long, and PBKDF2 makes each guess slow.
 */
public final class ClusterSecret implements TlsSource {

	/** The minimum number of characters of a secret. */
	public static final int MIN_LENGTH = 32;

	private static final int MIN_DIFFERENT_CHARACTERS = 8;

	/**
	 * The salt is fixed, since members share nothing but the secret. Salt and iterations
	 * must not change.
	 */
	private static final byte[] SALT = "dev.kvserver cluster secret 1".getBytes(StandardCharsets.US_ASCII);

	private static final int ITERATIONS = 100_000;

	private static final int KEY_BITS = 256;

	/** In hexadecimal, this fits into a label of a host name. */
	private static final int PROOF_BYTES = 24;

	private static final String HMAC = "HmacSHA256";

	/** The value of RFC 5280 for a certificate that does not expire. */
	private static final Instant NEVER = Instant.parse("9999-12-31T23:59:59Z");

	private final List<String> secrets;

	/** Guarded by this. */
	private @Nullable TlsMaterial material;

	private ClusterSecret(List<String> secrets) {
		this.secrets = secrets;
	}

	/**
	 * Creates a source for one secret. Nothing is generated yet.
	 * @param secret at least {@link #MIN_LENGTH} random characters; a byte order mark and
	 * white space around them are ignored
	 * @return the source
	 * @throws IllegalArgumentException if the secret is too weak; the message does not
	 * contain it
	 */
	public static ClusterSecret of(String secret) {
		return new ClusterSecret(List.of(requireStrong(secret)));
	}

	/**
	 * Returns a source that also works with members that only have another secret.
	 * @param previous the secret that is being replaced
	 * @return the source
	 * @throws IllegalArgumentException as {@link #of}
	 */
	public ClusterSecret withPrevious(String previous) {
		return new ClusterSecret(List.of(this.secrets.get(0), requireStrong(previous)));
	}

	private static String requireStrong(String text) {
		String secret = SavedText.withoutMark(text).strip();
		if (secret.length() < MIN_LENGTH) {
			throw new IllegalArgumentException("it has fewer than " + MIN_LENGTH + " characters");
		}
		if (secret.chars().distinct().count() < MIN_DIFFERENT_CHARACTERS) {
			throw new IllegalArgumentException(
					"it has fewer than " + MIN_DIFFERENT_CHARACTERS + " different characters");
		}
		return secret;
	}

	/**
	 * Returns the options for the peer port. They use TLS whatever the scheme of a URL.
	 * @param allowPlaintext whether to also accept members without a secret, and
	 * therefore anyone. Intended for the rollout of a running cluster's first secret
	 * @return the options
	 */
	public TlsOptions options(boolean allowPlaintext) {
		return TlsOptions.builder(this)
			.clientAuth(ClientAuthentication.REQUIRE)
			.minVersion(TlsVersion.TLS1_3)
			.allowPlaintext(allowPlaintext)
			.tlsForAllUrls(true)
			.build();
	}

	@Override
	public synchronized TlsMaterial load() {
		if (this.material == null) {
			try {
				this.material = generate();
			}
			catch (IOException | GeneralSecurityException ex) {
				throw new TlsException("The certificate for the secret of the cluster cannot be created: " + ex, ex);
			}
		}
		return this.material;
	}

	private TlsMaterial generate() throws IOException, GeneralSecurityException {
		List<Key> keys = new ArrayList<>();
		for (String secret : this.secrets) {
			keys.add(new SecretKeySpec(SecretKeyFactory.getInstance("PBKDF2WithHmacSHA256")
				.generateSecret(new PBEKeySpec(secret.toCharArray(), SALT, ITERATIONS, KEY_BITS))
				.getEncoded(), HMAC));
		}
		SecretTrustManager proofs = new SecretTrustManager(keys);
		KeyPair pair = SelfSigned.generateKeys();
		X509Certificate certificate = SelfSigned.certificate(pair, Instant.EPOCH, NEVER,
				SelfSigned.alternativeNames(proofs.of(pair.getPublic())));
		return TlsMaterial.of(PemFiles.keys("member", pair.getPrivate(), List.of(certificate)),
				new TrustManagerFactoryWrapper(proofs));
	}

	@Override
	public boolean equals(@Nullable Object other) {
		return other instanceof ClusterSecret same && same.secrets.equals(this.secrets);
	}

	/** Reveals nothing about the secrets. */
	@Override
	public int hashCode() {
		return this.secrets.size();
	}

	@Override
	public String toString() {
		return "ClusterSecret[******]";
	}

	/** Computes and verifies proofs, in the same way for clients and servers. */
	private static final class SecretTrustManager extends X509ExtendedTrustManager {

		private final List<Key> keys;

		SecretTrustManager(List<Key> keys) {
			this.keys = List.copyOf(keys);
		}

		List<String> of(PublicKey owner) throws CertificateException {
			List<String> proofs = new ArrayList<>();
			try {
				Mac mac = Mac.getInstance(HMAC);
				for (Key key : this.keys) {
					mac.init(key);
					proofs.add(HexFormat.of().formatHex(mac.doFinal(owner.getEncoded()), 0, PROOF_BYTES) + ".invalid");
				}
			}
			catch (GeneralSecurityException ex) {
				throw new CertificateException(ex);
			}
			return proofs;
		}

		private void verify(X509Certificate[] chain) throws CertificateException {
			for (String expected : of(chain[0].getPublicKey())) {
				for (String found : CertificateNames.hosts(chain[0])) {
					if (MessageDigest.isEqual(expected.getBytes(StandardCharsets.US_ASCII),
							found.getBytes(StandardCharsets.US_ASCII))) {
						return;
					}
				}
			}
			throw new CertificateException("the other side does not have the same 'kv.cluster.secret'");
		}

		@Override
		public void checkClientTrusted(X509Certificate[] chain, String type) throws CertificateException {
			verify(chain);
		}

		@Override
		public void checkClientTrusted(X509Certificate[] chain, String type, Socket socket)
				throws CertificateException {
			verify(chain);
		}

		@Override
		public void checkClientTrusted(X509Certificate[] chain, String type, SSLEngine engine)
				throws CertificateException {
			verify(chain);
		}

		@Override
		public void checkServerTrusted(X509Certificate[] chain, String type) throws CertificateException {
			verify(chain);
		}

		@Override
		public void checkServerTrusted(X509Certificate[] chain, String type, Socket socket)
				throws CertificateException {
			verify(chain);
		}

		@Override
		public void checkServerTrusted(X509Certificate[] chain, String type, SSLEngine engine)
				throws CertificateException {
			verify(chain);
		}

		@Override
		public X509Certificate[] getAcceptedIssuers() {
			return new X509Certificate[0];
		}

	}

}
