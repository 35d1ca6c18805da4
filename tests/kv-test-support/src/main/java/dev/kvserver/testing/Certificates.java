package dev.kvserver.testing;

import java.util.Date;
import java.util.stream.Stream;

import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.TrustManager;

import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;
import org.bouncycastle.asn1.x509.CRLReason;
import org.bouncycastle.cert.X509v2CRLBuilder;
import org.bouncycastle.cert.jcajce.JcaX500NameUtil;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;

/** A certificate authority, and a server certificate for localhost. */
public final class Certificates {

	private final X509Bundle authority;

	private final X509Bundle server;

	public Certificates() {
		try {
			this.authority = new CertificateBuilder().ecp256()
				.subject("CN=authority")
				.setIsCertificateAuthority(true)
				.buildSelfSigned();
		}
		catch (Exception ex) {
			throw new AssertionError(ex);
		}
		this.server = issue("CN=server");
	}

	/** Issues a certificate for localhost. */
	public X509Bundle issue(String subject) {
		return issue(new CertificateBuilder().subject(subject).addSanDnsName("localhost"));
	}

	/** Issues a certificate for an IP address. */
	public X509Bundle issueFor(String subject, String address) {
		return issue(new CertificateBuilder().subject(subject).addSanIpAddress(address));
	}

	private X509Bundle issue(CertificateBuilder builder) {
		try {
			return builder.ecp256().buildIssuedBy(this.authority);
		}
		catch (Exception ex) {
			throw new AssertionError(ex);
		}
	}

	/** Returns the certificate of the authority. */
	public String authority() {
		return this.authority.getCertificatePEM();
	}

	/** Returns a list of revoked certificates, in DER format. */
	public byte[] revocationList(X509Bundle... revoked) throws Exception {
		Date issued = this.authority.getCertificate().getNotBefore();
		X509v2CRLBuilder list = new X509v2CRLBuilder(JcaX500NameUtil.getSubject(this.authority.getCertificate()),
				issued);
		Stream.of(revoked)
			.forEach((each) -> list.addCRLEntry(each.getCertificate().getSerialNumber(), issued,
					CRLReason.keyCompromise));
		return list
			.build(new JcaContentSignerBuilder("SHA256withECDSA").build(this.authority.getKeyPair().getPrivate()))
			.getEncoded();
	}

	/** Returns a manager that trusts the authority. */
	public TrustManager trust() {
		return this.authority.toTrustManager();
	}

	/** Returns the key and certificate of the server. */
	public KeyManagerFactory keys() {
		try {
			return this.server.toKeyManagerFactory();
		}
		catch (Exception ex) {
			throw new AssertionError(ex);
		}
	}

}
