package dev.kvserver.spring.boot.server.properties;

/**
 * TLS properties for connections between the embedded server and other members.
 */
public class PeerTlsProperties extends TlsProperties {

	/**
	 * Whether to accept a certificate that does not match the address from which a member
	 * connects, for example behind a proxy (etcd: --peer-skip-client-san-verification).
	 */
	private boolean skipClientSanVerification;

	public boolean isSkipClientSanVerification() {
		return this.skipClientSanVerification;
	}

	public void setSkipClientSanVerification(boolean skipClientSanVerification) {
		this.skipClientSanVerification = skipClientSanVerification;
	}

}
