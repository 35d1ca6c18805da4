package dev.kvserver.raft.internal;

import java.util.List;
import java.util.function.UnaryOperator;

import dev.kvserver.server.internal.shared.tls.PemFiles;
import dev.kvserver.server.tls.ClientAuthentication;
import dev.kvserver.server.tls.TlsOptions;
import dev.kvserver.server.tls.TlsSource;
import dev.kvserver.testing.Certificates;
import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;

/** The TLS options of members with certificates of one authority. */
final class PeerTls {

	private final Certificates certificates = new Certificates();

	/**
	 * The options of a member with these addresses, which requires certificates of other
	 * members.
	 */
	TlsOptions options(List<String> addresses) {
		return options(files((member) -> {
			addresses.forEach(member::addSanIpAddress);
			return member.addExtendedKeyUsageServerAuth().addExtendedKeyUsageClientAuth();
		}));
	}

	/**
	 * The options of a member with this address, which has one certificate for each
	 * direction.
	 */
	TlsOptions withTwoCertificates(String address) {
		PemFiles server = files((member) -> member.addExtendedKeyUsageServerAuth().addSanIpAddress(address));
		PemFiles client = files((member) -> member.addExtendedKeyUsageClientAuth());
		return options(() -> server.load().withClientKeys(client.load().keys()));
	}

	/** The options of a member with this address, which others reject as a client. */
	TlsOptions forServerUseOnly(String address) {
		return options(files((member) -> member.addExtendedKeyUsageServerAuth().addSanIpAddress(address)));
	}

	private static TlsOptions options(TlsSource source) {
		return TlsOptions.builder(source).clientAuth(ClientAuthentication.REQUIRE).build();
	}

	private PemFiles files(UnaryOperator<CertificateBuilder> member) {
		try {
			X509Bundle issued = this.certificates.issue("CN=member", member);
			return new PemFiles(issued.toTempCertChainPem().toPath(), issued.toTempPrivateKeyPem().toPath(),
					this.certificates.authority().toTempRootCertPem().toPath());
		}
		catch (Exception ex) {
			throw new IllegalStateException(ex);
		}
	}

}
