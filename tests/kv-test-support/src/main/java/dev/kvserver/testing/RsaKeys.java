package dev.kvserver.testing;

import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyPair;
import java.security.spec.RSAKeyGenParameterSpec;
import java.security.spec.RSAPrivateCrtKeySpec;
import java.security.spec.RSAPublicKeySpec;

/**
 * Two RSA keys of 2048 bits. They are made of known primes, since the search for random
 * ones takes seconds in a JVM without the second JIT compiler. They protect nothing.
 */
public final class RsaKeys {

	public static final KeyPair FIRST = of(prime(12, 1037), prime(13, 1125));

	/** Another key pair. */
	public static final KeyPair SECOND = of(prime(14, 309), prime(15, 1627));

	private RsaKeys() {
	}

	private static BigInteger prime(int highBits, int lowBits) {
		return BigInteger.valueOf(highBits).shiftLeft(1020).add(BigInteger.valueOf(lowBits));
	}

	private static KeyPair of(BigInteger q, BigInteger p) {
		BigInteger modulus = p.multiply(q);
		BigInteger belowP = p.subtract(BigInteger.ONE);
		BigInteger belowQ = q.subtract(BigInteger.ONE);
		BigInteger e = RSAKeyGenParameterSpec.F4;
		BigInteger d = e.modInverse(belowP.multiply(belowQ));
		try {
			KeyFactory factory = KeyFactory.getInstance("RSA");
			return new KeyPair(factory.generatePublic(new RSAPublicKeySpec(modulus, e)), factory.generatePrivate(
					new RSAPrivateCrtKeySpec(modulus, e, d, p, q, d.mod(belowP), d.mod(belowQ), q.modInverse(p))));
		}
		catch (GeneralSecurityException ex) {
			throw new IllegalStateException(ex);
		}
	}

}
