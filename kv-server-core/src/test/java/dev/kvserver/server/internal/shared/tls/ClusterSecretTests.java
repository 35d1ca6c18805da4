package dev.kvserver.server.internal.shared.tls;

import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;

import javax.net.ssl.X509KeyManager;
import javax.net.ssl.X509TrustManager;

import dev.kvserver.server.internal.shared.crypto.CertificateNames;
import dev.kvserver.server.internal.shared.crypto.PemKeys;
import org.junit.jupiter.api.Test;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

class ClusterSecretTests {

	private static final String TEXT = "0123456789abcdef0123456789abcdef";

	private static final ClusterSecret SECRET = ClusterSecret.of(TEXT + "\n");

	/** The proof in it was computed with another implementation. */
	private static final String CERTIFICATE = """
			-----BEGIN CERTIFICATE-----
			MIIBhjCCASygAwIBAgIUBWhDXSZWj40Qk/LfzT8PZxexQrQwCgYIKoZIzj0EAwIw
			DzENMAsGA1UECgwEZXRjZDAeFw0yNjEyMjYxMzM4MjlaFw0yNzAxMjUxMzM4Mjla
			MA8xDTALBgNVBAoMBGV0Y2QwWTATBgcqhkjOPQIBBggqhkjOPQMBBwNCAATvleKi
			MaBRNtdj133ehGmoqld0tGmbZGg2JDjj/Rj6S/ooMWjesEUVYkEmkzFoyndrkRdr
			1xfOD5RPDRbLFjSXo2YwZDBDBgNVHREEPDA6gjg2OTY5MzdiNWQzOWM0YzIxODgz
			N2RiYjc5YTM0ZWQ1ZGUyYmY3ZWVmNjliMjdhNDAuaW52YWxpZDAdBgNVHQ4EFgQU
			BLnVU4hkHQD5z5dC4MIb8XCmQ2wwCgYIKoZIzj0EAwIDSAAwRQIhALIkgqLbyvkT
			cL81sHJ5sSAQWpFXyL14p3U4hIKS9e/BAiAg8v/ZF+QTOX/oGihribYU3YwS0Tvt
			6+z4wJggY0oUew==
			-----END CERTIFICATE-----
			""";

	/** Members of all versions must compute the same proofs. */
	@Test
	void certificateWithAKnownProofIsAccepted() throws GeneralSecurityException {
		X509Certificate[] chain = { PemKeys.certificates(CERTIFICATE).get(0) };

		trust().checkClientTrusted(chain, "EC");
		trust().checkServerTrusted(chain, "EC");
	}

	@Test
	void proofIsUselessForAnotherKey() throws GeneralSecurityException {
		X509KeyManager keys = (X509KeyManager) SECRET.load().keys().getKeyManagers()[0];
		List<String> proofs = CertificateNames.hosts(keys.getCertificateChain("member")[0]);
		X509Certificate[] forged = { SelfSigned.certificate(SelfSigned.generateKeys(), Instant.EPOCH, Instant.now(),
				SelfSigned.alternativeNames(proofs)), keys.getCertificateChain("member")[0] };

		assertThatExceptionOfType(CertificateException.class)
			.isThrownBy(() -> trust().checkClientTrusted(forged, "EC"));
		assertThatExceptionOfType(CertificateException.class)
			.isThrownBy(() -> trust().checkServerTrusted(forged, "EC"));
	}

	@Test
	void optionsAreComparedByTheSecretAndDoNotShowIt() {
		assertThat(SECRET.options(false)).isEqualTo(ClusterSecret.of(TEXT).options(false))
			.isNotEqualTo(ClusterSecret.of(TEXT + "0").options(false))
			.asString()
			.doesNotContain(TEXT);
	}

	private static X509TrustManager trust() {
		return (X509TrustManager) requireNonNull(SECRET.load().trust()).getTrustManagers()[0];
	}

}
