package dev.kvserver.server.internal.shared.crypto;

import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;

import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import dev.kvserver.testing.Certificates;

import static org.assertj.core.api.Assertions.assertThat;

class CertificateNamesTests {

	private static final Certificates CERTIFICATES = new Certificates();

	@ParameterizedTest
	@CsvSource(delimiter = '|',
			value = { "CN=alice|alice", "CN=alice,O=team|alice", "O=team,CN=alice|alice", "O=team|''",
					"CN=second,CN=first|second", "CN=a\\,b|a,b", "CN=' spaced '| spaced ",
					"CN=\u00fcml\u00e4ut|\u00fcml\u00e4ut" })
	void theLastCommonNameOfTheSubjectIsUsed(String subject, String name) {
		X509Certificate certificate = CERTIFICATES.issue(subject.replace("'", "\""), (builder) -> builder)
			.getCertificate();
		assertThat(CertificateNames.commonName(certificate)).isEqualTo(name);
	}

	@ParameterizedTest
	@CsvSource({ "a.example.com, true", "A.Example.COM., true", "b.example.com, false", "x.any.org, true",
			"any.org, false", "x.y.any.org, false", "10.0.0.1, true", "10.0.0.2, false", "::1, true",
			"0:0:0:0:0:0:0:1, true", "name, false", "'', false" })
	void aCertificateIsValidForItsAlternativeNames(String host, boolean expected) throws Exception {
		// The builder has no method for wildcards.
		GeneralName[] names = { new GeneralName(GeneralName.dNSName, "a.example.com"),
				new GeneralName(GeneralName.dNSName, "*.any.org"), new GeneralName(GeneralName.iPAddress, "10.0.0.1"),
				new GeneralName(GeneralName.iPAddress, "::1") };
		byte[] encoded = new GeneralNames(names).getEncoded();
		X509Certificate certificate = CERTIFICATES
			.issue("CN=name", (builder) -> builder.addExtensionOctetString("2.5.29.17", false, encoded))
			.getCertificate();
		assertThat(CertificateNames.isValidFor(certificate, host)).isEqualTo(expected);
	}

	@Test
	void theCommonNameIsNotUsedAsHost() throws CertificateException {
		assertThat(CertificateNames.isValidFor(CERTIFICATES.client("a.example.com").getCertificate(), "a.example.com"))
			.isFalse();
	}

}
