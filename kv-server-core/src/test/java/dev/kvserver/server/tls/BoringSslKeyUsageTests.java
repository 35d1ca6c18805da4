package dev.kvserver.server.tls;

import dev.kvserver.server.failure.TlsException;
import dev.kvserver.server.internal.support.tls.TlsContext;
import dev.kvserver.testing.Certificates;
import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatNoException;

/** BoringSSL checks the key usage of the other side by itself. */
class BoringSslKeyUsageTests {

	@Test
	void certificateThatMayNotSignRequiresTheJdk() throws Exception {
		X509Bundle own = Certificates.selfSigned("CN=member",
				(builder) -> builder.setKeyUsage(true, CertificateBuilder.KeyUsage.keyEncipherment));
		TlsMaterial material = TlsMaterial.of(own.toKeyManagerFactory(), own.toTrustManagerFactory());
		TlsOptions.Builder options = TlsOptions.builder(() -> material).clientAuth(ClientAuthentication.REQUIRE);
		assertThatExceptionOfType(TlsException.class)
			.isThrownBy(() -> TlsContext.open(options.provider(TlsProvider.OPENSSL).build()))
			.withMessageContaining("to 'jdk'");
		assertThatNoException().isThrownBy(() -> TlsContext.open(options.provider(TlsProvider.JDK).build()));
	}

}
