package dev.kvserver.test.internal.server;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.stream.Stream;

import dev.kvserver.server.internal.shared.tls.SelfSigned;

/**
 * A self-signed certificate for the loopback interface, and its key.
 */
final class GeneratedCertificate {

	/** The temporary directory with both files. */
	private final Path directory;

	GeneratedCertificate() throws IOException {
		this.directory = Files.createTempDirectory("kv-test-tls");
		// Cleans up after a server that is never closed.
		Stream.of(this.directory, file(), key()).forEach((path) -> path.toFile().deleteOnExit());
		new SelfSigned(this.directory, Set.of("localhost", "127.0.0.1", "::1")).load();
	}

	Path file() {
		return this.directory.resolve("cert.pem");
	}

	Path key() {
		return this.directory.resolve("key.pem");
	}

	void delete() {
		Stream.of(key(), file(), this.directory).forEach((path) -> path.toFile().delete());
	}

}
