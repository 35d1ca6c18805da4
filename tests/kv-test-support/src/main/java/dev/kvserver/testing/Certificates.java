package dev.kvserver.testing;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.time.Instant;
import java.util.Date;
import java.util.concurrent.Callable;
import java.util.function.UnaryOperator;

import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.TrustManager;

import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;
import org.bouncycastle.asn1.x509.CRLReason;
import org.bouncycastle.cert.X509v2CRLBuilder;
import org.bouncycastle.cert.jcajce.JcaX500NameUtil;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;

/**
 * A new certificate authority, which issues and revokes the certificates of a test. All
 * authorities have the same name, so that only their signatures differ.
 */
public final class Certificates {

	private final X509Bundle authority = selfSigned("CN=authority", UnaryOperator.identity());

	private final X509Bundle localhost = issue("CN=server");

	/** Creates a certificate that is its own authority. */
	public static X509Bundle selfSigned(String subject, UnaryOperator<CertificateBuilder> more) {
		return call(() -> more.apply(builder(subject).setIsCertificateAuthority(true)).buildSelfSigned());
	}

	public X509Bundle authority() {
		return this.authority;
	}

	public String authorityPem() {
		return this.authority.getCertificatePEM();
	}

	/** Returns a manager that trusts the authority. */
	public TrustManager trust() {
		return this.authority.toTrustManager();
	}

	/** Returns the same key and certificate for localhost on each call. */
	public KeyManagerFactory keys() {
		return call(this.localhost::toKeyManagerFactory);
	}

	/** Issues a certificate for the name localhost, for servers and clients. */
	public X509Bundle issue(String subject) {
		return issue(subject, (builder) -> builder.addSanDnsName("localhost"));
	}

	/** Issues a certificate for an IP address, for servers and clients. */
	public X509Bundle issueFor(String subject, String address) {
		return issue(subject, (builder) -> builder.addSanIpAddress(address));
	}

	/** Issues a certificate that has only the names and usages that the caller adds. */
	public X509Bundle issue(String subject, UnaryOperator<CertificateBuilder> more) {
		return call(() -> more.apply(builder(subject)).buildIssuedBy(this.authority));
	}

	/** Issues a certificate for localhost, by name and address, for servers only. */
	public X509Bundle server() {
		return issue("CN=server",
				(builder) -> builder.addSanDnsName("localhost")
					.addSanIpAddress("127.0.0.1")
					.addExtendedKeyUsageServerAuth());
	}

	/** Issues a certificate for clients only. */
	public X509Bundle client(String commonName) {
		return client(commonName, UnaryOperator.identity());
	}

	public X509Bundle client(String commonName, UnaryOperator<CertificateBuilder> more) {
		return issue("CN=" + commonName, (builder) -> more.apply(builder.addExtendedKeyUsageClientAuth()));
	}

	public X509Bundle expiredClient(String commonName) {
		Instant now = Instant.now();
		return client(commonName,
				(builder) -> builder.notBefore(now.minus(Duration.ofDays(2))).notAfter(now.minus(Duration.ofDays(1))));
	}

	/** Writes or atomically replaces a revocation list in DER format. */
	@SuppressWarnings("JavaUtilDate") // what the builder takes
	public void revoke(Path file, X509Bundle... revoked) throws IOException {
		Date now = new Date();
		X509v2CRLBuilder list = new X509v2CRLBuilder(JcaX500NameUtil.getSubject(this.authority.getCertificate()), now);
		for (X509Bundle bundle : revoked) {
			list.addCRLEntry(bundle.getCertificate().getSerialNumber(), now, CRLReason.keyCompromise);
		}
		JcaContentSignerBuilder signer = new JcaContentSignerBuilder("SHA256withECDSA");
		byte[] encoded = call(() -> list.build(signer.build(this.authority.getKeyPair().getPrivate())).getEncoded());
		Path temporary = Files.write(file.resolveSibling("temporary.crl"), encoded);
		Files.move(temporary, file, StandardCopyOption.REPLACE_EXISTING);
	}

	private static CertificateBuilder builder(String subject) {
		return new CertificateBuilder().ecp256().subject(subject);
	}

	private static <T> T call(Callable<T> recipe) {
		try {
			return recipe.call();
		}
		catch (Exception ex) {
			throw new AssertionError(ex);
		}
	}

}
