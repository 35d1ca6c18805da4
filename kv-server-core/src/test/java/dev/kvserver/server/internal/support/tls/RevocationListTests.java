package dev.kvserver.server.internal.support.tls;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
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

	/** Otherwise the certificates in the damaged list would be accepted. */
	@Test
	void damagedListIsNotSkippedBesideAnIntactOne() throws IOException {
		String intact = pem(this.alice).replace("_", "");
		String other = pem(this.certificates.client("bob")).replace("_", "");
		for (int length = "-----B".length(); length < other.strip().length(); length++) {
			assertRefusedBeside(intact, other.substring(0, length) + "\n", "incomplete block");
		}
		for (int start = 1; start <= other.indexOf("-----END"); start++) {
			assertRefusedBeside(intact, other.substring(start), "incomplete block");
		}
		assertRefusedBeside(intact, "-----BEGIN X509 CRL-----\n\0\0\n-----END X509 CRL-----\n", "a block is empty");
	}

	@Test
	void listInDerIsNotSkippedBesideOneInPem() throws IOException {
		String pem = pem(this.alice).replace("_", "");
		Path der = this.directory.resolve("der.crl");
		this.certificates.revoke(der, this.certificates.client("bob"));
		assertRefusedBeside(pem, Files.readString(der, StandardCharsets.ISO_8859_1), "DER");
	}

	@Test
	void textAroundAListIsSkipped() throws IOException {
		String text = "# ----- Revoked -----\n\tIssuer: CN=Müller\n" + pem(this.alice).replace("_", "") + "The end";
		RevocationList list = RevocationList.open(Files.writeString(this.directory.resolve("pem.crl"), text));
		assertThatExceptionOfType(CertificateException.class)
			.isThrownBy(() -> list.check(this.alice.getCertificatePath()))
			.withMessageEndingWith("revoked");
	}

	private void assertRefusedBeside(String intact, String other, String reason) throws IOException {
		for (String text : List.of(intact + other, other + intact)) {
			Path file = Files.writeString(this.directory.resolve("pem.crl"), text, StandardCharsets.ISO_8859_1);
			assertThatExceptionOfType(TlsException.class).as(text)
				.isThrownBy(() -> RevocationList.open(file))
				.withMessageContainingAll("pem.crl", reason);
		}
	}

	@Test
	void listInUtf16IsReadAndNoAppendedListIsSkipped() throws IOException {
		Path file = Files.writeString(this.directory.resolve("pem.crl"), pem(this.alice).replace("_", ""),
				StandardCharsets.UTF_16);
		assertThatExceptionOfType(CertificateException.class)
			.isThrownBy(() -> RevocationList.open(file).check(this.alice.getCertificatePath()))
			.withMessageEndingWith("revoked");
		String appended = pem(this.certificates.client("bob")).replace("_", "");
		Files.writeString(file, appended + appended, StandardOpenOption.APPEND);
		assertThatExceptionOfType(TlsException.class).isThrownBy(() -> RevocationList.open(file))
			.withMessageContainingAll("pem.crl", "binary data");
	}

}
