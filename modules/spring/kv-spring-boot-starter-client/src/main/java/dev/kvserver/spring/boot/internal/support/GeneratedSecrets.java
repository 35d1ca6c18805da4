package dev.kvserver.spring.boot.internal.support;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.SecureRandom;
import java.util.Base64;
import java.util.Set;

import dev.kvserver.api.internal.DirectorySync;
import dev.kvserver.api.internal.OwnerOnly;
import dev.kvserver.client.internal.encryption.ValueEncryption;

import static java.util.Objects.requireNonNull;

/** Random secrets for applications that have configured none. Thread-safe. */
public final class GeneratedSecrets {

	private static final String PROCESS_SECRET = generate();

	private GeneratedSecrets() {
	}

	/**
	 * Returns the secret for data that does not outlive the process. The secret survives
	 * DevTools restarts.
	 */
	public static String ofProcess() {
		return PROCESS_SECRET;
	}

	/**
	 * Reads the secret from a file. A missing file is created with a new secret and
	 * owner-only permissions.
	 */
	public static synchronized String ofFile(Path file) {
		try {
			if (!Files.exists(file) || Files.size(file) == 0) {
				try (FileChannel channel = FileChannel.open(file,
						Set.of(StandardOpenOption.CREATE, StandardOpenOption.WRITE), OwnerOnly.FILE.attributes(file))) {
					// Another process may be creating the file too. On Windows, it could
					// not read locked bytes, so lock a region beyond the secret.
					channel.lock(Integer.MAX_VALUE, 1, false);
					if (channel.size() == 0) {
						// Sync the directory first, so that nobody uses a secret whose
						// file could be lost in a crash.
						DirectorySync.sync(requireNonNull(file.toAbsolutePath().getParent()));
						channel.write(StandardCharsets.UTF_8.encode(generate() + "\n"));
						channel.force(true);
					}
				}
			}
			return ValueEncryption.requireStrong(Files.readString(file));
		}
		catch (IOException | IllegalArgumentException ex) {
			throw new InvalidPropertiesException("The file " + file + " cannot be used for a secret: " + ex + ".",
					"Correct this, or set 'kv.encryption.secret' to the output of 'openssl rand -base64 32'.");
		}
	}

	private static String generate() {
		byte[] bytes = new byte[32];
		new SecureRandom().nextBytes(bytes);
		return Base64.getEncoder().encodeToString(bytes);
	}

}
