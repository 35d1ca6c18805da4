package dev.kvserver.server.internal.transport.port;

import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import javax.net.ssl.SSLContext;

import dev.kvserver.server.internal.shared.tls.MemberTls;
import dev.kvserver.server.internal.shared.tls.PemFiles;
import dev.kvserver.server.internal.transport.PortLeakCheck;
import dev.kvserver.server.tls.CapturedLog;
import dev.kvserver.server.tls.ClientAuthentication;
import dev.kvserver.server.tls.TlsOptions;
import dev.kvserver.server.tls.TlsProvider;
import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.CertificateBuilder.KeyUsage;
import io.netty.pkitesting.X509Bundle;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.GeneralSubtree;
import org.bouncycastle.asn1.x509.NameConstraints;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import static org.assertj.core.api.Assertions.assertThat;

/** Which chains are accepted from a client, and from a member that is connected to. */
@ExtendWith(PortLeakCheck.class)
class TlsChainTests {

	@TempDir
	private Path directory;

	@ParameterizedTest
	@EnumSource
	void eachIssuerMustAllowTheUsage(Checked side) throws Exception {
		X509Bundle root = authority("root").buildSelfSigned();
		X509Bundle limited = authority("limited").addExtendedKeyUsage(side.otherUsage).buildIssuedBy(root);
		X509Bundle leaf = leaf().addExtendedKeyUsage(side.usage).buildIssuedBy(limited);
		assertThat(isAccepted(side, List.of(leaf, limited), root)).isFalse();
		assertThat(isAccepted(side, List.of(leaf), limited)).isFalse();
		for (String usage : List.of(side.usage, "2.5.29.37.0")) {
			X509Bundle fit = authority("fit").addExtendedKeyUsage(usage).buildIssuedBy(root);
			assertThat(isAccepted(side, List.of(leaf().buildIssuedBy(fit), fit), root, limited)).isTrue();
		}
	}

	@ParameterizedTest
	@EnumSource
	void trustedAuthorityMustBeValidNow(Checked side) throws Exception {
		X509Bundle sameName = authority("root").buildSelfSigned();
		for (int days : List.of(-3, 3)) {
			X509Bundle root = forOneDay(authority("root"), days).buildSelfSigned();
			List<X509Bundle> chain = List.of(leaf().buildIssuedBy(root));
			assertThat(isAccepted(side, chain, root)).isFalse();
			assertThat(isAccepted(side, chain, root, sameName)).isFalse();
		}
	}

	@ParameterizedTest
	@EnumSource
	void expiredAuthorityCanBeTrustedBesideItsRenewal(Checked side) throws Exception {
		X509Bundle expired = forOneDay(authority("root"), -3).buildSelfSigned();
		X509Bundle renewed = authority("root").keyPair(expired.getKeyPair()).buildSelfSigned();
		X509Bundle leaf = leaf().buildIssuedBy(expired);
		assertThat(isAccepted(side, List.of(leaf), expired, renewed)).isTrue();
		assertThat(isAccepted(side, List.of(leaf, expired), renewed, expired)).isTrue();
		if (side != Checked.CLIENT_OF_OPENSSL) {
			X509Bundle unusual = leaf().setKeyUsage(true, KeyUsage.keyEncipherment).buildIssuedBy(expired);
			assertThat(isAccepted(side, List.of(unusual), expired, renewed)).isTrue();
		}
	}

	@ParameterizedTest
	@EnumSource
	void crossSignedChainNeedsOneValidPath(Checked side) throws Exception {
		X509Bundle expired = forOneDay(authority("old"), -3).buildSelfSigned();
		X509Bundle root = authority("new").buildSelfSigned();
		X509Bundle cross = authority("new").keyPair(root.getKeyPair()).buildIssuedBy(expired);
		X509Bundle issuer = authority("issuer").buildIssuedBy(root);
		List<X509Bundle> chain = List.of(leaf().buildIssuedBy(issuer), issuer, cross);
		assertThat(isAccepted(side, chain, expired, root)).isTrue();
		assertThat(isAccepted(side, chain, expired)).isFalse();
	}

	@ParameterizedTest
	@EnumSource
	void trustedCertificateMustHaveNoUnknownCriticalExtension(Checked side) throws Exception {
		byte[] nothing = { 5, 0 };
		X509Bundle strange = authority("root").addExtensionOctetString("1.2.3.4", true, nothing).buildSelfSigned();
		X509Bundle usual = authority("root").addExtensionOctetString("1.2.3.4", false, nothing)
			.setKeyUsage(true, KeyUsage.keyCertSign)
			.buildSelfSigned();
		assertThat(isAccepted(side, List.of(leaf().buildIssuedBy(strange)), strange, usual)).isFalse();
		assertThat(isAccepted(side, List.of(leaf().buildIssuedBy(usual)), strange, usual)).isTrue();
		X509Bundle pinned = leaf().addExtensionOctetString("1.2.3.4", true, nothing).buildIssuedBy(usual);
		assertThat(isAccepted(side, List.of(pinned), pinned)).isFalse();
	}

	@ParameterizedTest
	@EnumSource
	void certificateCanBeTrustedItself(Checked side) throws Exception {
		X509Bundle self = authority("leaf").buildSelfSigned();
		X509Bundle pinned = leaf().keyPair(self.getKeyPair()).buildIssuedBy(self);
		assertThat(isAccepted(side, List.of(pinned), pinned)).isTrue();
		X509Bundle expired = forOneDay(leaf(), -3).keyPair(self.getKeyPair()).buildIssuedBy(self);
		assertThat(isAccepted(side, List.of(expired), expired)).isFalse();
	}

	@ParameterizedTest
	@EnumSource
	void signaturesWithSha1AreRefusedUnlessTheCertificateIsTrusted(Checked side) throws Exception {
		X509Bundle root = authority("root").buildSelfSigned();
		X509Bundle weak = withSha1(authority("weak"), root);
		List<X509Bundle> chain = List.of(leaf().buildIssuedBy(weak), weak);
		assertThat(isAccepted(side, List.of(withSha1(leaf(), root)), root)).isFalse();
		assertThat(isAccepted(side, chain, root)).isFalse();
		assertThat(isAccepted(side, chain, weak)).isTrue();
	}

	@ParameterizedTest
	@EnumSource
	void trustedAuthorityMustAllowTheHostNames(Checked side) throws Exception {
		X509Bundle root = authority("root")
			.addExtensionOctetString("2.5.29.30", true,
					new NameConstraints(hosts("localhost", ".example.com"), hosts("secret.example.com")).getEncoded())
			.buildSelfSigned();
		X509Bundle issuer = authority("issuer").buildIssuedBy(root);
		for (String host : List.of("a.example.com", "a.b.example.com")) {
			assertThat(isAccepted(side, List.of(leaf().addSanDnsName(host).buildIssuedBy(root)), root)).isTrue();
		}
		for (String host : List.of("badexample.com", "a.secret.example.com")) {
			X509Bundle leaf = leaf().addSanDnsName(host).buildIssuedBy(issuer);
			assertThat(isAccepted(side, List.of(leaf, issuer), root)).isFalse();
		}
		if (side != Checked.SERVER) {
			// A common name is not a host name.
			X509Bundle user = new CertificateBuilder().subject("CN=alice").buildIssuedBy(root);
			assertThat(isAccepted(side, List.of(user), root)).isTrue();
			byte[] names = new GeneralNames(new GeneralName[] { new GeneralName(GeneralName.dNSName, "*.example.com"),
					new GeneralName(GeneralName.dNSName, "stack_etcd_1.example.com") })
				.getEncoded();
			X509Bundle unusual = new CertificateBuilder().subject("CN=alice")
				.addExtensionOctetString("2.5.29.17", false, names)
				.buildIssuedBy(root);
			assertThat(isAccepted(side, List.of(unusual), root)).isTrue();
		}
	}

	@ParameterizedTest
	@EnumSource
	void fileOfACertificateNeedNotBeAStrictChain(Checked side) throws Exception {
		X509Bundle root = authority("root").buildSelfSigned();
		X509Bundle issuer = authority("issuer").buildIssuedBy(root);
		X509Bundle leaf = leaf().buildIssuedBy(issuer);
		X509Bundle surplus = forOneDay(authority("surplus"), -3).buildSelfSigned();
		assertThat(isAccepted(side, List.of(leaf, issuer, root, surplus), root)).isTrue();
		assertThat(isAccepted(side, List.of(leaf, root, issuer), root)).isTrue();
		assertThat(isAccepted(side, List.of(leaf, leaf, issuer), root)).isTrue();
		X509Bundle limited = authority("limited").addExtendedKeyUsage(side.otherUsage).buildIssuedBy(root);
		assertThat(isAccepted(side, List.of(leaf().buildIssuedBy(limited), issuer, limited), root)).isFalse();
	}

	private static GeneralSubtree[] hosts(String... names) {
		return Stream.of(names)
			.map((name) -> new GeneralSubtree(new GeneralName(GeneralName.dNSName, name)))
			.toArray(GeneralSubtree[]::new);
	}

	private static X509Bundle withSha1(CertificateBuilder builder, X509Bundle root) throws Exception {
		X509Bundle strong = builder.buildIssuedBy(root);
		X509Certificate weak = new JcaX509CertificateConverter()
			.getCertificate(new JcaX509v3CertificateBuilder(strong.getCertificate())
				.build(new JcaContentSignerBuilder("SHA1withECDSA").build(root.getKeyPair().getPrivate())));
		return X509Bundle.fromCertificatePath(new X509Certificate[] { weak }, root.getCertificate(),
				strong.getKeyPair());
	}

	private static CertificateBuilder authority(String name) {
		return new CertificateBuilder().ecp256().subject("CN=" + name).setIsCertificateAuthority(true);
	}

	private static CertificateBuilder leaf() {
		return new CertificateBuilder().ecp256().subject("CN=leaf").addSanDnsName("localhost");
	}

	private static CertificateBuilder forOneDay(CertificateBuilder builder, int daysFromNow) {
		Instant start = Instant.now().plus(Duration.ofDays(daysFromNow));
		return builder.notBefore(start).notAfter(start.plus(Duration.ofDays(1)));
	}

	/** Connects twice, since the second connection may resume the session. */
	private boolean isAccepted(Checked side, List<X509Bundle> chain, X509Bundle... trusted) throws Exception {
		X509Bundle root = authority("of the other side").buildSelfSigned();
		PemFiles checking = files(List.of(leaf().buildIssuedBy(root)), List.of(trusted));
		PemFiles checked = files(chain, List.of(root));
		TlsOptions server = TlsOptions.builder((side == Checked.SERVER) ? checked : checking)
			.provider((side == Checked.CLIENT_OF_OPENSSL) ? TlsProvider.OPENSSL : TlsProvider.JDK)
			.clientAuth(ClientAuthentication.REQUIRE)
			.build();
		SSLContext client = MemberTls
			.context(TlsOptions.builder((side == Checked.SERVER) ? checking : checked).build());
		CapturedLog unread = CapturedLog.ofRejections();
		try (unread; OpenPort port = new OpenPort((options) -> options.tls(server))) {
			boolean served = isServed(client, port);
			assertThat(isServed(client, port)).isEqualTo(served);
			return served;
		}
	}

	private static boolean isServed(SSLContext client, OpenPort port) {
		try (Socket socket = client.getSocketFactory().createSocket("localhost", port.port.port());
				RawConnection connection = new RawConnection(socket)) {
			return connection.send("GET /version HTTP/1.1\r\nHost: x\r\n\r\n").readResponse().status() == 200;
		}
		catch (IOException ex) {
			return false;
		}
	}

	private PemFiles files(List<X509Bundle> chain, List<X509Bundle> trusted) throws IOException {
		return new PemFiles(write(pem(chain)), write(chain.get(0).getPrivateKeyPEM()), write(pem(trusted)));
	}

	private static String pem(List<X509Bundle> certificates) {
		return certificates.stream().map(X509Bundle::getCertificatePEM).collect(Collectors.joining("\n"));
	}

	/** Adds a comment that is not valid UTF-8. */
	private Path write(String text) throws IOException {
		return Files.writeString(Files.createTempFile(this.directory, "", ".pem"), "# Z\u00fcrich\n" + text,
				StandardCharsets.ISO_8859_1);
	}

	/** Whose chain is checked. */
	enum Checked {

		CLIENT("2", "1"), CLIENT_OF_OPENSSL("2", "1"), SERVER("1", "2");

		private final String usage;

		private final String otherUsage;

		Checked(String usage, String otherUsage) {
			this.usage = "1.3.6.1.5.5.7.3." + usage;
			this.otherUsage = "1.3.6.1.5.5.7.3." + otherUsage;
		}

	}

}
