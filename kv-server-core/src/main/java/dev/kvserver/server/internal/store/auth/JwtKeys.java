package dev.kvserver.server.internal.store.auth;

import java.security.GeneralSecurityException;
import java.security.Key;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.interfaces.ECKey;
import java.security.interfaces.RSAPrivateCrtKey;
import java.security.spec.RSAPublicKeySpec;

import org.jose4j.jwa.AlgorithmFactoryFactory;
import org.jose4j.keys.HmacKey;
import org.jose4j.lang.IntegrityException;
import org.jose4j.lang.JoseException;
import org.jspecify.annotations.Nullable;

import dev.kvserver.server.internal.shared.crypto.PemKeys;

/**
 * The keys that sign and verify tokens. With only a public key, tokens are verified but
 * not issued.
 */
record JwtKeys(@Nullable Key signing, Key verifying) {

	/**
	 * Reads keys as etcd does: from PEM, or as raw bytes for HMAC.
	 * @param algorithm the algorithm of the keys
	 * @param privateKey a PEM file, or empty
	 * @param publicKey a PEM file, or empty
	 * @throws IllegalArgumentException if a key is invalid or for another algorithm, or
	 * if they do not belong together
	 */
	static JwtKeys of(JwtAlgorithm algorithm, byte[] privateKey, byte[] publicKey) {
		JwtKeys keys = read(algorithm, privateKey, publicKey);
		// Loading the algorithms is slow, and must not be left to a network thread.
		AlgorithmFactoryFactory.getInstance();
		if (keys.signing != null) {
			try {
				algorithm.verify(keys.verifying, algorithm.sign(keys.signing, "{}"));
			}
			catch (IntegrityException ex) {
				throw JwtOptions.invalid("pub-key", "the public key of priv-key", ex);
			}
			catch (JoseException ex) {
				throw JwtOptions.invalid("priv-key", keyFile(algorithm), ex);
			}
		}
		return keys;
	}

	private static JwtKeys read(JwtAlgorithm algorithm, byte[] privateKey, byte[] publicKey) {
		if (algorithm.isHmac()) {
			Key secret = new HmacKey(privateKey);
			return new JwtKeys(secret, secret);
		}
		if (privateKey.length == 0) {
			return new JwtKeys(null, publicKey(algorithm, publicKey));
		}
		try {
			PrivateKey signing = checked("priv-key", algorithm,
					PemKeys.privateKey(PemKeys.text(privateKey), algorithm.family()));
			return new JwtKeys(signing,
					(publicKey.length > 0) ? publicKey(algorithm, publicKey) : publicKeyOf(signing));
		}
		catch (GeneralSecurityException ex) {
			throw JwtOptions.invalid("priv-key", keyFile(algorithm) + ", but " + ex.getMessage(), ex);
		}
	}

	/** An RSA private key contains its public key; others do not. */
	private static PublicKey publicKeyOf(PrivateKey key) throws GeneralSecurityException {
		if (key instanceof RSAPrivateCrtKey rsa) {
			return KeyFactory.getInstance("RSA")
				.generatePublic(new RSAPublicKeySpec(rsa.getModulus(), rsa.getPublicExponent()));
		}
		throw JwtOptions.invalid("pub-key", "the public key of priv-key, which only an RSA key contains");
	}

	private static PublicKey publicKey(JwtAlgorithm algorithm, byte[] pem) {
		try {
			return checked("pub-key", algorithm, PemKeys.publicKey(PemKeys.text(pem), algorithm.family()));
		}
		catch (GeneralSecurityException ex) {
			throw JwtOptions.invalid("pub-key", keyFile(algorithm) + ", but " + ex.getMessage(), ex);
		}
	}

	/** Each algorithm for elliptic curves requires a certain curve. */
	private static <K extends Key> K checked(String option, JwtAlgorithm algorithm, @Nullable K key) {
		if (key == null || (key instanceof ECKey ec
				&& ec.getParams().getCurve().getField().getFieldSize() != algorithm.bits())) {
			throw JwtOptions.invalid(option, keyFile(algorithm));
		}
		return key;
	}

	private static String keyFile(JwtAlgorithm algorithm) {
		return "a PEM file with a key for " + algorithm;
	}

	/** Does not contain the keys. */
	@Override
	public String toString() {
		return (this.signing != null) ? "signing keys" : "a public key";
	}

}
