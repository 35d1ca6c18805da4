package dev.kvserver.conformance.clients;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;

import dev.kvserver.testing.Certificates;

/**
 * The certificate authority of a test class, and the files with the certificates of a
 * local server and of clients.
 */
final class TlsFiles {

	private final Path directory;

	private final Certificates certificates = new Certificates();

	private final Path authorityFile;

	private final Identity server;

	/**
	 * Creates an authority and the certificate of a server.
	 * @param directory an empty directory, which is not deleted
	 */
	TlsFiles(Path directory) {
		this.directory = directory;
		this.authorityFile = write("ca.crt", this.certificates.authorityPem());
		// Also for clients, since etcd's gateway uses it to call its own server.
		this.server = identity("server",
				this.certificates.issue("CN=server",
						(builder) -> builder.addSanDnsName("localhost")
							.addSanIpAddress("127.0.0.1")
							.addExtendedKeyUsageServerAuth()
							.addExtendedKeyUsageClientAuth()));
	}

	/** Returns the certificate of the authority. */
	Path authority() {
		return this.authorityFile;
	}

	Identity server() {
		return this.server;
	}

	/** Creates the certificate of a client with a common name. */
	Identity client(String commonName) {
		return identity("client-" + commonName, this.certificates.client(commonName));
	}

	/** Creates the certificate of a client without a common name. */
	Identity namelessClient() {
		return identity("nameless",
				this.certificates.issue("O=organization", CertificateBuilder::addExtendedKeyUsageClientAuth));
	}

	private Identity identity(String file, X509Bundle bundle) {
		return new Identity(write(file + ".crt", bundle.getCertificatePEM()),
				write(file + ".key", bundle.getPrivateKeyPEM()));
	}

	private Path write(String name, String pem) {
		try {
			return Files.writeString(this.directory.resolve(name), pem);
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
	}

	/**
	 * A certificate and its key.
	 *
	 * @param certificate a PEM file
	 * @param key a PEM file with the private key
	 */
	record Identity(Path certificate, Path key) {

		/** Returns the options for etcdctl. */
		List<String> etcdctl() {
			return List.of("--cert=" + this.certificate, "--key=" + this.key);
		}

		/** Returns the options for curl. */
		List<String> curl() {
			return List.of("--cert", this.certificate.toString(), "--key", this.key.toString());
		}

	}

}
