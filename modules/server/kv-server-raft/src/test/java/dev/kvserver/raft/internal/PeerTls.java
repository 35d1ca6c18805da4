package dev.kvserver.raft.internal;

import java.util.List;

import dev.kvserver.server.internal.shared.tls.PemFiles;
import dev.kvserver.server.tls.ClientAuthentication;
import dev.kvserver.server.tls.TlsOptions;
import dev.kvserver.server.tls.TlsSource;
import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;

/** A certificate authority for the members of a cluster. */
final class PeerTls {

	private final X509Bundle authority;

	PeerTls() throws Exception {
		this.authority = new CertificateBuilder().ecp256()
			.subject("CN=members")
			.setIsCertificateAuthority(true)
			.buildSelfSigned();
	}

	/**
	 * The options of a member with these addresses, which requires certificates of other
	 * members.
	 */
	TlsOptions options(List<String> addresses) {
		CertificateBuilder member = new CertificateBuilder().addExtendedKeyUsageServerAuth()
			.addExtendedKeyUsageClientAuth();
		addresses.forEach(member::addSanIpAddress);
		return options(files(member));
	}

	/**
	 * The options of a member with this address, which has one certificate for each
	 * direction.
	 */
	TlsOptions withTwoCertificates(String address) {
		PemFiles server = files(new CertificateBuilder().addExtendedKeyUsageServerAuth().addSanIpAddress(address));
		PemFiles client = files(new CertificateBuilder().addExtendedKeyUsageClientAuth());
		return options(() -> server.load().withClientKeys(client.load().keys()));
	}

	/** The options of a member with this address, which others reject as a client. */
	TlsOptions forServerUseOnly(String address) {
		return options(files(new CertificateBuilder().addExtendedKeyUsageServerAuth().addSanIpAddress(address)));
	}

	private static TlsOptions options(TlsSource source) {
		return TlsOptions.builder(source).clientAuth(ClientAuthentication.REQUIRE).build();
	}

	private PemFiles files(CertificateBuilder member) {
		try {
			X509Bundle issued = member.ecp256().subject("CN=member").buildIssuedBy(this.authority);
			return new PemFiles(issued.toTempCertChainPem().toPath(), issued.toTempPrivateKeyPem().toPath(),
					this.authority.toTempRootCertPem().toPath());
		}
		catch (Exception ex) {
			throw new IllegalStateException(ex);
		}
	}

}
