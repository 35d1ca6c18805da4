package dev.kvserver.server.internal.store.auth;

import java.security.Key;
import java.util.Arrays;

import org.jose4j.jwa.AlgorithmConstraints;
import org.jose4j.jwa.AlgorithmConstraints.ConstraintType;
import org.jose4j.jws.JsonWebSignature;
import org.jose4j.jwx.HeaderParameterNames;
import org.jose4j.lang.IntegrityException;
import org.jose4j.lang.JoseException;

/**
 * Signature algorithms of JWTs (RFC 7518, RFC 8037), implemented by jose4j.
 */
enum JwtAlgorithm {

	RS256("RSA", 256), RS384("RSA", 384), RS512("RSA", 512), PS256("RSA", 256), PS384("RSA", 384), PS512("RSA", 512),
	ES256("EC", 256), ES384("EC", 384), ES512("EC", 521), EDDSA("Ed25519", 256), HS256("HMAC", 256), HS384("HMAC", 384),
	HS512("HMAC", 512);

	private final String family;

	private final int bits;

	JwtAlgorithm(String family, int bits) {
		this.family = family;
		this.bits = bits;
	}

	/** Finds an algorithm by its name in the header of a JWT. */
	static JwtAlgorithm of(String name) {
		for (JwtAlgorithm algorithm : values()) {
			if (algorithm.headerName().equals(name)) {
				return algorithm;
			}
		}
		throw JwtOptions.invalid("sign-method: " + name, "one of " + Arrays.toString(values()));
	}

	/** The name in the header of a JWT. */
	String headerName() {
		return (this == EDDSA) ? "EdDSA" : name();
	}

	boolean isHmac() {
		return this.family.equals("HMAC");
	}

	/** The kind of keys: RSA, EC, Ed25519 or HMAC. */
	String family() {
		return this.family;
	}

	/** The size of the field of an EC key in bits. */
	int bits() {
		return this.bits;
	}

	/** Returns a token with the given claims in JSON. */
	String sign(Key key, String claims) throws JoseException {
		JsonWebSignature signature = signature(key);
		signature.setAlgorithmHeaderValue(headerName());
		signature.setHeader(HeaderParameterNames.TYPE, "JWT");
		signature.setPayload(claims);
		return signature.getCompactSerialization();
	}

	/**
	 * Returns the claims of a token in JSON.
	 * @throws JoseException unless the token was signed with this algorithm and key
	 */
	String verify(Key key, String token) throws JoseException {
		JsonWebSignature signature = signature(key);
		signature.setCompactSerialization(token);
		// getPayload() also verifies the signature, but a system property can disable
		// that check.
		if (!signature.verifySignature()) {
			throw new IntegrityException("The signature is invalid");
		}
		return signature.getPayload();
	}

	private JsonWebSignature signature(Key key) {
		JsonWebSignature signature = new JsonWebSignature();
		signature.setAlgorithmConstraints(new AlgorithmConstraints(ConstraintType.PERMIT, headerName()));
		signature.setKey(key);
		// etcd accepts shorter keys than RFC 7518 does. JwtKeys has checked their type.
		signature.setDoKeyValidation(false);
		return signature;
	}

	@Override
	public String toString() {
		return headerName();
	}

}
