package dev.kvserver.server.internal.shared.tls;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.PrivateKey;
import java.security.interfaces.ECPrivateKey;
import java.util.Base64;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

import javax.crypto.EncryptedPrivateKeyInfo;
import javax.net.ssl.X509ExtendedKeyManager;

import dev.kvserver.server.failure.TlsException;
import dev.kvserver.server.internal.support.tls.TlsContext;
import dev.kvserver.server.tls.TlsMaterial;
import dev.kvserver.server.tls.TlsOptions;
import dev.kvserver.testing.Certificates;
import dev.kvserver.testing.RsaKeys;
import dev.kvserver.testing.SavedFiles;
import io.netty.pkitesting.X509Bundle;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

class PemFilesTests {

	private static final Certificates CERTIFICATES = new Certificates();

	@TempDir
	private Path directory;

	private PemFiles files(X509Bundle bundle, String key) throws IOException {
		return new PemFiles(write("cert.pem", bundle.getCertificatePathPEM()), write("key.pem", key),
				write("ca.pem", CERTIFICATES.authority().getCertificatePEM()));
	}

	private Path write(String name, String text) throws IOException {
		return Files.writeString(this.directory.resolve(name), text);
	}

	private static String pem(String kind, byte[] content) {
		return "-----BEGIN " + kind + "-----\n" + Base64.getMimeEncoder().encodeToString(content) + "\n-----END " + kind
				+ "-----\n";
	}

	private static PrivateKey loaded(PemFiles files) {
		TlsMaterial material = files.load();
		assertThat(material.trust()).isNotNull();
		X509ExtendedKeyManager keys = (X509ExtendedKeyManager) material.keys().getKeyManagers()[0];
		return Stream.of("EC", "RSA", "EdDSA")
			.map((type) -> keys.getServerAliases(type, null))
			.filter(Objects::nonNull)
			.map((aliases) -> keys.getPrivateKey(aliases[0]))
			.findFirst()
			.orElseThrow();
	}

	@Test
	void keysAreReadInAllFormatsOfOpenSsl() throws IOException {
		X509Bundle ec = CERTIFICATES.server();
		PrivateKey ecKey = ec.getKeyPair().getPrivate();
		assertThat(loaded(files(ec, ec.getPrivateKeyPEM()))).isEqualTo(ecKey);
		PrivateKeyInfo info = PrivateKeyInfo.getInstance(ecKey.getEncoded());
		byte[] withCurve = new org.bouncycastle.asn1.sec.ECPrivateKey(256, ((ECPrivateKey) ecKey).getS(),
				info.getPrivateKeyAlgorithm().getParameters())
			.getEncoded();
		String parameters = pem("EC PARAMETERS",
				info.getPrivateKeyAlgorithm().getParameters().toASN1Primitive().getEncoded());
		PrivateKey read = loaded(files(ec, parameters + pem("EC PRIVATE KEY", withCurve)));
		assertThat(((ECPrivateKey) read).getS()).isEqualTo(((ECPrivateKey) ecKey).getS());
		X509Bundle rsa = CERTIFICATES.issue("CN=rsa", (builder) -> builder.rsa2048().keyPair(RsaKeys.FIRST));
		PrivateKey rsaKey = rsa.getKeyPair().getPrivate();
		byte[] withoutAlgorithm = PrivateKeyInfo.getInstance(rsaKey.getEncoded())
			.parsePrivateKey()
			.toASN1Primitive()
			.getEncoded();
		assertThat(loaded(files(rsa, pem("RSA PRIVATE KEY", withoutAlgorithm)))).isEqualTo(rsaKey);
		for (String label : List.of("PRIVATE KEY", "RSA PRIVATE KEY", "EC PRIVATE KEY", "ECDSA PRIVATE KEY")) {
			assertThat(loaded(files(rsa, pem(label, withoutAlgorithm)))).as(label).isEqualTo(rsaKey);
			assertThat(loaded(files(ec, pem(label, ecKey.getEncoded())))).as(label).isEqualTo(ecKey);
			assertThat(loaded(files(ec, pem(label, withCurve)))).as(label).isEqualTo(read);
		}
	}

	@Test
	void keyAndCertificateDoNotDependOnLineEndsMarkOrSpacing() throws Exception {
		X509Bundle server = CERTIFICATES.server();
		String both = (server.getCertificatePEM() + server.getPrivateKeyPEM()).replace("\r", "");
		for (String text : SavedFiles.variants(both.replace("\n", SavedFiles.SPACING + "\n"))) {
			Path file = write("both.pem", text);
			assertThat(PemFiles.certificates(file)).as(text).containsExactly(server.getCertificate());
			assertThat(PemFiles.key(file, server.getCertificate())).as(text)
				.isEqualTo(server.getKeyPair().getPrivate());
		}
	}

	@Test
	void messagesSayThatAKeyIsEncryptedOrInUtf16() throws Exception {
		X509Bundle server = CERTIFICATES.server();
		byte[] pkcs8 = new EncryptedPrivateKeyInfo("PBEWithSHA1AndDESede", new byte[160]).getEncoded();
		String traditional = pem("EC PRIVATE KEY", new byte[128]).replaceFirst("\n",
				"\nProc-Type: 4,ENCRYPTED\nDEK-Info: AES-128-CBC,00112233445566778899AABBCCDDEEFF\n\n");
		for (String key : List.of(pem("ENCRYPTED PRIVATE KEY", pkcs8), traditional)) {
			assertThatExceptionOfType(TlsException.class).isThrownBy(files(server, key)::load)
				.withMessageContainingAll("key.pem", "the private key is encrypted");
		}
		PemFiles files = files(server, "");
		Files.writeString(files.key(), server.getPrivateKeyPEM(), StandardCharsets.UTF_16);
		assertThat(loaded(files)).isEqualTo(server.getKeyPair().getPrivate());
		Files.writeString(files.key(), "# Müller\n" + server.getPrivateKeyPEM(), StandardCharsets.ISO_8859_1);
		assertThat(loaded(files)).isEqualTo(server.getKeyPair().getPrivate());
		Files.writeString(files.key(), server.getPrivateKeyPEM(), StandardCharsets.UTF_16LE);
		assertThatExceptionOfType(TlsException.class).isThrownBy(files::load)
			.withMessageContaining("key.pem, or the file is not UTF-8");
	}

	@Test
	void aKeyOfAnotherCertificateIsRejected() throws IOException {
		for (boolean rsa : List.of(false, true)) {
			X509Bundle server = CERTIFICATES.issue("CN=server",
					(builder) -> rsa ? builder.rsa2048().keyPair(RsaKeys.FIRST) : builder);
			X509Bundle other = CERTIFICATES.issue("CN=other",
					(builder) -> rsa ? builder.rsa2048().keyPair(RsaKeys.SECOND) : builder);
			assertThatCode(() -> TlsContext.open(TlsOptions.builder(files(server, server.getPrivateKeyPEM())).build()))
				.doesNotThrowAnyException();
			assertThatExceptionOfType(TlsException.class).isThrownBy(files(server, other.getPrivateKeyPEM())::load)
				.withMessage("The private key does not match the certificate of CN=server");
		}
	}

	@Test
	void messagesContainTheInvalidFile() throws IOException {
		X509Bundle server = CERTIFICATES.server();
		PemFiles withoutKey = files(server, server.getCertificatePEM());
		assertThatExceptionOfType(TlsException.class).isThrownBy(withoutKey::load)
			.withMessageContaining("There is no private key in")
			.withMessageContaining("key.pem");
		PemFiles absent = new PemFiles(this.directory.resolve("none"), this.directory.resolve("none"), null);
		assertThatExceptionOfType(TlsException.class).isThrownBy(absent::load).withMessageContaining("none");
	}

}
