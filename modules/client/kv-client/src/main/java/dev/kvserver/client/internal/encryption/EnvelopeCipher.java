package dev.kvserver.client.internal.encryption;

import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

import javax.crypto.AEADBadTagException;
import javax.crypto.Cipher;
import javax.crypto.KDF;
import javax.crypto.SecretKey;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.HKDFParameterSpec;
import javax.crypto.spec.SecretKeySpec;

import com.google.common.hash.Hashing;
import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import dev.kvserver.client.internal.key.KeyFormats;
import org.jspecify.annotations.Nullable;

/**
 * Envelope encryption with AES-256-GCM and HKDF-SHA256 (RFC 5869). Thread-safe.
 *
 * <pre>
 * value       = header, a wrapped key for each secret, body
 * header      = format level (1 byte), number of secrets (1), random salt (24)
 * body        = GCM(random data key, plaintext)
 * wrapped key = GCM(HKDF(secret, header and name), data key, associated data: body)
 * </pre>
 *
 * Each AES key is used for only one encryption. So the nonce is constant, and GCM's limit
 * of 2^32 random nonces for a key does not apply. Any of the secrets decrypts a value, so
 * instances can change their secrets one after the other. A wrapped key authenticates the
 * body, because an attacker who learns a data key through one secret could otherwise
 * forge values for the other secrets.
 * <p>
 * The header and the wrapped keys are the same at all format levels. So an authentic
 * value of an unknown level can be told from a forged one, which must not cause an error.
 */
final class EnvelopeCipher {

	/** The format level that introduced this layout of the body. */
	private static final int LEVEL = 1;

	private static final int HEADER_BYTES = 26;

	private static final int KEY_BYTES = 32;

	private static final int TAG_BYTES = 16;

	private static final int WRAPPED_BYTES = KEY_BYTES + TAG_BYTES;

	private static final String GCM = "AES/GCM/NoPadding";

	private static final String HKDF = "HKDF-SHA256";

	private static final GCMParameterSpec NONCE = new GCMParameterSpec(TAG_BYTES * Byte.SIZE, new byte[12]);

	/** Separates these keys from other uses of the same secret. */
	private static final byte[] HKDF_SALT = "dev.kvserver value encryption".getBytes(StandardCharsets.UTF_8);

	private final RandomBytes random = new RandomBytes();

	/** The result of HKDF-Extract for each secret. */
	private final List<SecretKey> masterKeys;

	/**
	 * A shared pool instead of a thread-local, since a virtual thread only serves one
	 * request.
	 */
	private final Queue<Primitives> idle = new ConcurrentLinkedQueue<>();

	EnvelopeCipher(List<String> secrets) {
		this.masterKeys = secrets.stream().map(EnvelopeCipher::masterKey).toList();
	}

	/**
	 * Returns a fingerprint of each secret. The HMAC input is shorter than a header, so a
	 * fingerprint never reveals a wrapping key.
	 */
	List<String> fingerprints() {
		return derive("fingerprint");
	}

	/** Returns 128 bits for each secret. The purpose must be shorter than a header. */
	List<String> derive(String purpose) {
		return this.masterKeys.stream()
			.map((key) -> Hashing.hmacSha256(key).hashString(purpose, StandardCharsets.UTF_8).asBytes())
			.map((hash) -> HexFormat.of().formatHex(hash, 0, TAG_BYTES))
			.toList();
	}

	int secretCount() {
		return this.masterKeys.size();
	}

	ByteString encrypt(ByteString name, ByteString plaintext) {
		return encrypt(name, plaintext, LEVEL);
	}

	ByteString encrypt(ByteString name, ByteString plaintext, int level) {
		byte[] randomBytes = this.random.next(HEADER_BYTES + KEY_BYTES);
		byte[] header = Arrays.copyOf(randomBytes, HEADER_BYTES);
		header[0] = (byte) level;
		header[1] = (byte) this.masterKeys.size();
		int body = wrappedKeyOffset(this.masterKeys.size());
		byte[] value = Arrays.copyOf(header, body + plaintext.size() + TAG_BYTES);
		byte[] dataKey = Arrays.copyOfRange(randomBytes, HEADER_BYTES, randomBytes.length);
		try {
			Primitives primitives = borrow();
			Cipher cipher = primitives.cipher();
			cipher.init(Cipher.ENCRYPT_MODE, new SecretKeySpec(dataKey, "AES"), NONCE);
			cipher.doFinal(plaintext.toByteArray(), 0, plaintext.size(), value, body);
			for (int i = 0; i < this.masterKeys.size(); i++) {
				cipher.init(Cipher.ENCRYPT_MODE, wrappingKey(primitives.hkdf(), i, header, name), NONCE);
				cipher.updateAAD(value, body, value.length - body);
				cipher.doFinal(dataKey, 0, KEY_BYTES, value, wrappedKeyOffset(i));
			}
			this.idle.add(primitives);
			return UnsafeByteOperations.unsafeWrap(value);
		}
		catch (GeneralSecurityException ex) {
			throw new IllegalStateException(ex);
		}
	}

	/**
	 * Returns the plaintext, or {@code null} unless the value was encrypted for this name
	 * with one of the secrets.
	 */
	@Nullable ByteString decrypt(ByteString name, ByteString value) {
		return decrypt(name, value.toByteArray(), this.masterKeys.size());
	}

	@Nullable ByteString decryptWithFirstSecret(ByteString name, ByteString value) {
		return decrypt(name, value.toByteArray(), 1);
	}

	private @Nullable ByteString decrypt(ByteString name, byte[] value, int secrets) {
		int count = (value.length > HEADER_BYTES) ? value[1] : 0;
		int body = wrappedKeyOffset(count);
		if (count > ValueEncryption.MAX_SECRETS || value.length < body + TAG_BYTES) {
			return null;
		}
		for (int secret = 0; secret < secrets; secret++) {
			for (int i = 0; i < count; i++) {
				try {
					Primitives primitives = borrow();
					Cipher cipher = primitives.cipher();
					cipher.init(Cipher.DECRYPT_MODE, wrappingKey(primitives.hkdf(), secret, value, name), NONCE);
					cipher.updateAAD(value, body, value.length - body);
					byte[] dataKey = cipher.doFinal(value, wrappedKeyOffset(i), WRAPPED_BYTES);
					KeyFormats.require(LEVEL, Byte.toUnsignedInt(value[0]), "The encrypted value", name);
					cipher.init(Cipher.DECRYPT_MODE, new SecretKeySpec(dataKey, "AES"), NONCE);
					byte[] plaintext = cipher.doFinal(value, body, value.length - body);
					this.idle.add(primitives);
					return UnsafeByteOperations.unsafeWrap(plaintext);
				}
				catch (AEADBadTagException ex) {
					// Another pair of a secret and a wrapped key may match.
				}
				catch (GeneralSecurityException ex) {
					throw new IllegalStateException(ex);
				}
			}
		}
		return null;
	}

	private static int wrappedKeyOffset(int index) {
		return HEADER_BYTES + index * WRAPPED_BYTES;
	}

	private static SecretKey masterKey(String secret) {
		try {
			return KDF.getInstance(HKDF)
				.deriveKey("Generic",
						HKDFParameterSpec.ofExtract()
							.addSalt(HKDF_SALT)
							.addIKM(secret.getBytes(StandardCharsets.UTF_8))
							.extractOnly());
		}
		catch (GeneralSecurityException ex) {
			throw new IllegalStateException(ex);
		}
	}

	private SecretKey wrappingKey(KDF hkdf, int secret, byte[] header, ByteString name)
			throws GeneralSecurityException {
		byte[] info = ByteString.copyFrom(header, 0, HEADER_BYTES).concat(name).toByteArray();
		return hkdf.deriveKey("AES", HKDFParameterSpec.expandOnly(this.masterKeys.get(secret), info, KEY_BYTES));
	}

	/**
	 * Takes primitives from the pool, or creates them. Callers only return them to the
	 * pool after a success, which leaves them in a defined state.
	 */
	private Primitives borrow() throws GeneralSecurityException {
		Primitives used = this.idle.poll();
		return (used != null) ? used : new Primitives(Cipher.getInstance(GCM), KDF.getInstance(HKDF));
	}

	/** These are costly to create, and are not thread-safe. */
	private record Primitives(Cipher cipher, KDF hkdf) {
	}

}
