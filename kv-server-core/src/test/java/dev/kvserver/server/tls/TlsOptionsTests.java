package dev.kvserver.server.tls;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.util.List;
import java.util.function.UnaryOperator;

import javax.net.ssl.KeyManagerFactory;

import dev.kvserver.server.failure.TlsException;
import dev.kvserver.server.internal.shared.crypto.CipherSuites;
import dev.kvserver.server.internal.support.tls.TlsContext;
import dev.kvserver.testing.Certificates;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

class TlsOptionsTests {

	private final Certificates certificates = new Certificates();

	@Test
	void messagesNameTheInvalidOption() {
		assertRejected("allowedCommonNames", (tls) -> tls.allowedCommonNames(List.of("a")));
		assertRejected("allowedHostnames", (tls) -> tls.allowedHostnames(List.of("a")));
		assertRejected("allowedHostnames",
				(tls) -> tls.clientAuth(ClientAuthentication.REQUIRE)
					.allowedCommonNames(List.of("a"))
					.allowedHostnames(List.of("a")));
		assertRejected("revocationList", (tls) -> tls.revocationList(Path.of("a")));
		assertRejected("maxVersion", (tls) -> tls.minVersion(TlsVersion.TLS1_3).maxVersion(TlsVersion.TLS1_2));
		assertRejected("ciphers", (tls) -> tls.ciphers(List.of("TLS_ROT13")));
		assertRejected("ciphers",
				(tls) -> tls.minVersion(TlsVersion.TLS1_3).ciphers(List.of("TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384")));
	}

	private void assertRejected(String option, UnaryOperator<TlsOptions.Builder> wrong) {
		TlsOptions.Builder builder = wrong.apply(ServerTls.options(this.certificates));
		assertThatExceptionOfType(IllegalArgumentException.class).isThrownBy(builder::build)
			.withMessageStartingWith(option + ": ");
	}

	/** The JDK disables these, also under their other names. */
	@ParameterizedTest
	@ValueSource(strings = { "TLS_RSA_WITH_RC4_128_SHA", "SSL_RSA_WITH_RC4_128_SHA", "TLS_RSA_WITH_3DES_EDE_CBC_SHA" })
	void insecureCiphersAreRejected(String name) {
		assertRejected("ciphers", (tls) -> tls.ciphers(List.of(name)));
	}

	@Test
	void ciphersCanHaveTheNamesOfTheJdkOrOfGo() {
		List<String> names = List.of("TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256", "TLS_ECDHE_RSA_WITH_CHACHA20_POLY1305",
				"TLS_ECDHE_ECDSA_WITH_CHACHA20_POLY1305_SHA256", "TLS_AES_128_GCM_SHA256");
		assertThat(CipherSuites.jdkNames(names, false)).containsExactly("TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256",
				"TLS_ECDHE_RSA_WITH_CHACHA20_POLY1305_SHA256", "TLS_ECDHE_ECDSA_WITH_CHACHA20_POLY1305_SHA256",
				"TLS_AES_128_GCM_SHA256");
		assertThat(CipherSuites.enabled(names, false)).startsWith("TLS_AES_128_GCM_SHA256").doesNotHaveDuplicates();
	}

	@Test
	void aSourceWithoutAKeyIsRejected() throws Exception {
		KeyStore empty = KeyStore.getInstance(KeyStore.getDefaultType());
		empty.load(null, null);
		KeyManagerFactory keys = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
		keys.init(empty, new char[0]);
		assertThatExceptionOfType(TlsException.class)
			.isThrownBy(() -> TlsContext.open(TlsOptions.builder(() -> TlsMaterial.of(keys, null)).build()))
			.withMessage("There is no private key with a certificate");
	}

	@Test
	void clientCertificatesRequireTrustedAuthorities() {
		TlsMaterial material = TlsMaterial.of(ServerTls.material(this.certificates, this.certificates.server()).keys(),
				null);
		TlsOptions.Builder builder = TlsOptions.builder(() -> material);
		assertThatCode(() -> TlsContext.open(builder.build())).doesNotThrowAnyException();
		assertThatExceptionOfType(TlsException.class)
			.isThrownBy(() -> TlsContext.open(builder.clientAuth(ClientAuthentication.OPTIONAL).build()))
			.withMessageContaining("no trusted CA certificates");
	}

	@Test
	void theSourceCanRestrictVersionsAndCiphers() {
		TlsMaterial plain = ServerTls.material(this.certificates, this.certificates.server());
		TlsMaterial old = new TlsMaterial(plain.keys(), plain.trust(), List.of("TLSv1.2"), List.of());
		TlsOptions.Builder builder = TlsOptions.builder(() -> old);
		assertThatCode(() -> TlsContext.open(builder.build())).doesNotThrowAnyException();
		assertThatExceptionOfType(TlsException.class)
			.isThrownBy(() -> TlsContext.open(builder.minVersion(TlsVersion.TLS1_3).build()))
			.withMessageContaining("No TLS version is enabled");
		TlsMaterial chosen = new TlsMaterial(plain.keys(), plain.trust(), List.of(), List.of("TLS_ROT13"));
		assertThatExceptionOfType(TlsException.class)
			.isThrownBy(() -> TlsContext.open(TlsOptions.builder(() -> chosen).build()))
			.withMessageContaining("TLS_ROT13");
		assertThatExceptionOfType(TlsException.class)
			.isThrownBy(() -> TlsContext.open(TlsOptions.builder(() -> chosen).minVersion(TlsVersion.TLS1_3).build()))
			.withMessageContaining("cannot be configured");
	}

	@Test
	void anInvalidRevocationListIsRejected(@TempDir Path directory) throws IOException {
		Path list = directory.resolve("list.crl");
		TlsOptions options = ServerTls.options(this.certificates)
			.clientAuth(ClientAuthentication.REQUIRE)
			.revocationList(list)
			.build();
		assertThatExceptionOfType(TlsException.class).isThrownBy(() -> TlsContext.open(options))
			.withMessageContaining("list.crl");
		Files.writeString(list, "");
		assertThatExceptionOfType(TlsException.class).isThrownBy(() -> TlsContext.open(options))
			.withMessageContaining("empty");
		Files.writeString(list, "something else");
		assertThatExceptionOfType(TlsException.class).isThrownBy(() -> TlsContext.open(options))
			.withMessageContaining("list.crl");
		this.certificates.revoke(list);
		assertThatCode(() -> TlsContext.open(options)).doesNotThrowAnyException();
	}

}
