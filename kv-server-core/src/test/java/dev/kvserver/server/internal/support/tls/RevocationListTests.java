package dev.kvserver.server.internal.support.tls;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.util.Base64;
import java.util.List;

import dev.kvserver.server.failure.TlsException;
import dev.kvserver.testing.Certificates;
import dev.kvserver.testing.SavedFiles;
import io.netty.pkitesting.X509Bundle;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

class RevocationListTests {

	private final Certificates certificates = new Certificates();

	private final X509Bundle alice = this.certificates.client("alice");

	@TempDir
	private Path directory;

	private String pem(X509Bundle revoked) throws IOException {
		Path file = this.directory.resolve("der.crl");
		this.certificates.revoke(file, revoked);
		return "-----BEGIN X509 CRL-----_\n%s_\n-----END X509 CRL-----_\n"
			.formatted(Base64.getMimeEncoder(64, new byte[] { '\n' }).encodeToString(Files.readAllBytes(file)));
	}

	/** The second list has its own mark, as in files that were concatenated. */
	@Test
	void listsDoNotDependOnLineEndsMarksOrSpacing() throws Exception {
		X509Bundle bob = this.certificates.client("bob");
		X509Bundle carol = this.certificates.client("carol");
		String both = pem(this.alice) + SavedFiles.MARK + pem(bob);
		for (String text : SavedFiles.variants(both.replace('_', SavedFiles.SPACING))) {
			RevocationList list = RevocationList.open(Files.writeString(this.directory.resolve("pem.crl"), text));
			for (X509Bundle revoked : List.of(this.alice, bob)) {
				assertThatExceptionOfType(CertificateException.class).as(text)
					.isThrownBy(() -> list.check(revoked.getCertificatePath()))
					.withMessageEndingWith("revoked");
			}
			list.check(carol.getCertificatePath());
		}
	}

	/** Otherwise the certificates in the lost part would be accepted. */
	@Test
	void fileThatEndsWithinAListIsRefused() throws IOException {
		String first = pem(this.alice).replace("_", "");
		String second = pem(this.certificates.client("bob")).replace("_", "");
		for (int length = "-----BEGIN".length(); length < second.strip().length(); length++) {
			Path file = Files.writeString(this.directory.resolve("pem.crl"), first + second.substring(0, length));
			assertThatExceptionOfType(TlsException.class).isThrownBy(() -> RevocationList.open(file))
				.withMessageContainingAll("pem.crl", "block 2 is incomplete");
		}
	}

	@Test
	void utf16IsNamedWithTheFile() throws IOException {
		Path file = Files.writeString(this.directory.resolve("pem.crl"), pem(this.alice).replace("_", ""),
				StandardCharsets.UTF_16);
		assertThatExceptionOfType(TlsException.class).isThrownBy(() -> RevocationList.open(file))
			.withMessageContainingAll("pem.crl", "not UTF-8");
	}

}
