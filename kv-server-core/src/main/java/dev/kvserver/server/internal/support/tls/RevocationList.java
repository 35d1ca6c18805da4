package dev.kvserver.server.internal.support.tls;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.CRL;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509CRL;
import java.security.cert.X509CRLEntry;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

import org.jspecify.annotations.Nullable;

import dev.kvserver.server.failure.TlsException;
import dev.kvserver.server.internal.shared.crypto.FileVersion;
import dev.kvserver.server.internal.shared.crypto.PemKeys;

/**
 * The serial numbers in a file of certificate revocation lists. As in etcd, a certificate
 * is rejected if the file contains its serial number, regardless of the issuers. The file
 * is checked for changes at each connection. If it cannot be read, all clients are
 * rejected. Thread-safe.
 */
final class RevocationList {

	private final Path file;

	private @Nullable FileVersion version;

	private Set<BigInteger> serials = Set.of();

	private RevocationList(Path file) {
		this.file = file;
	}

	/**
	 * Reads the file for the first time.
	 * @throws TlsException if it cannot be read or contains no list
	 */
	static RevocationList open(Path file) {
		RevocationList list = new RevocationList(file);
		try {
			list.serials();
		}
		catch (IOException | GeneralSecurityException ex) {
			throw new TlsException("The revocation list " + file + " cannot be used: " + ex, ex);
		}
		return list;
	}

	/** Rejects a client if its certificate or an issuer's certificate is in the list. */
	void check(X509Certificate[] chain) throws CertificateException {
		Set<BigInteger> revoked;
		try {
			revoked = serials();
		}
		catch (IOException | GeneralSecurityException ex) {
			throw new CertificateException("the revocation list cannot be read: " + ex.getClass().getSimpleName(), ex);
		}
		for (X509Certificate certificate : chain) {
			if (revoked.contains(certificate.getSerialNumber())) {
				throw new CertificateException(
						"certificate serial " + certificate.getSerialNumber().toString(16) + " revoked");
			}
		}
	}

	private synchronized Set<BigInteger> serials() throws IOException, GeneralSecurityException {
		FileVersion found = FileVersion.of(this.file);
		if (!found.equals(this.version)) {
			this.serials = read(this.file);
			this.version = found;
		}
		return this.serials;
	}

	private static Set<BigInteger> read(Path file) throws IOException, GeneralSecurityException {
		// What the JDK accepts as PEM depends on its version, so it only gets DER.
		byte[] content = Files.readAllBytes(file);
		List<byte[]> blocks = PemKeys.blocks(PemKeys.text(content));
		List<CRL> lists = new ArrayList<>();
		for (byte[] der : blocks.isEmpty() ? List.of(content) : blocks) {
			Collection<? extends CRL> found = CertificateFactory.getInstance("X.509")
				.generateCRLs(new ByteArrayInputStream(der));
			if (found.isEmpty()) {
				throw new CertificateException(blocks.isEmpty() ? "it is empty" : "a block is empty");
			}
			lists.addAll(found);
		}
		Set<BigInteger> serials = new HashSet<>();
		for (CRL list : lists) {
			Set<? extends X509CRLEntry> entries = ((X509CRL) list).getRevokedCertificates();
			if (entries != null) {
				entries.forEach((entry) -> serials.add(entry.getSerialNumber()));
			}
		}
		return Set.copyOf(serials);
	}

}
