package dev.kvserver.client.internal.encryption;

import java.nio.ByteBuffer;
import java.security.DrbgParameters;
import java.security.NoSuchAlgorithmException;
import java.security.SecureRandom;

/**
 * Generates random bytes for keys, and is safe to call on an event loop. The JDK's
 * default generator on Linux and macOS reads from a device under a JVM-wide lock. This
 * class uses the JDK's DRBG (NIST SP 800-90A) instead, which only reads the device for
 * its seed. Any other default generator is kept, since somebody has chosen it.
 * Thread-safe; only the constructor may block.
 */
final class RandomBytes {

	private static final int STRENGTH_BITS = 256;

	private final SecureRandom random;

	private final boolean drbg;

	RandomBytes() {
		SecureRandom usual = new SecureRandom();
		this.random = usual.getAlgorithm().startsWith("NativePRNG") ? drbgOr(usual) : usual;
		this.drbg = this.random.getParameters() instanceof DrbgParameters.Instantiation;
		// The first use reads the seed.
		this.random.nextBytes(new byte[1]);
	}

	private static SecureRandom drbgOr(SecureRandom usual) {
		try {
			return SecureRandom.getInstance("DRBG",
					DrbgParameters.instantiation(STRENGTH_BITS, DrbgParameters.Capability.NONE, null));
		}
		catch (NoSuchAlgorithmException ex) {
			return usual;
		}
	}

	byte[] next(int count) {
		byte[] bytes = new byte[count];
		if (this.drbg) {
			// Processes that are restored from one snapshot must not use the same keys.
			byte[] time = ByteBuffer.allocate(Long.BYTES).putLong(System.nanoTime()).array();
			this.random.nextBytes(bytes, DrbgParameters.nextBytes(-1, false, time));
		}
		else {
			this.random.nextBytes(bytes);
		}
		return bytes;
	}

}
