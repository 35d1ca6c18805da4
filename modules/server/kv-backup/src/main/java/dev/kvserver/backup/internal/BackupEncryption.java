package dev.kvserver.backup.internal;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;

import com.google.crypto.tink.StreamingAead;
import com.google.crypto.tink.subtle.AesGcmHkdfStreaming;
import dev.kvserver.backup.BackupException;
import dev.kvserver.backup.BackupKeys;

import static java.util.Objects.requireNonNull;

/** Encrypts and decrypts the objects at a location. */
final class BackupEncryption {

	private static final int BLOCK_BYTES = 64 << 10;

	private BackupEncryption() {
	}

	/** Checks that an object can be decrypted. */
	static void requireKey(BackupKeys keys, BackupObject object) {
		if (!keys.contains(object.keyId())) {
			throw BackupException.invalid((object.keyId().equals(BackupKeys.PLAIN)
					? "%s is not encrypted. If you trust it, add '%s' to".formatted(object.name(), BackupKeys.PLAIN)
					: "%s is encrypted with the key %s. Add that key to".formatted(object.name(), object.keyId()))
					+ " 'kv.backup.encryption-keys' (etcd: --backup-key-file), which has " + keys);
		}
	}

	/** The label is authenticated, so that an object cannot take the place of another. */
	static OutputStream encrypting(BackupKeys keys, OutputStream out, String label)
			throws IOException, GeneralSecurityException {
		return keys.currentId().equals(BackupKeys.PLAIN) ? out
				: cipher(keys, keys.currentId()).newEncryptingStream(out, label.getBytes(StandardCharsets.UTF_8));
	}

	static InputStream decrypting(BackupKeys keys, InputStream in, String id, String label)
			throws IOException, GeneralSecurityException {
		return id.equals(BackupKeys.PLAIN) ? in
				: cipher(keys, id).newDecryptingStream(in, label.getBytes(StandardCharsets.UTF_8));
	}

	private static StreamingAead cipher(BackupKeys keys, String id) throws GeneralSecurityException {
		byte[] secret = requireNonNull(keys.secret(id));
		return new AesGcmHkdfStreaming(secret, "HmacSha256", secret.length, BLOCK_BYTES, 0);
	}

}
