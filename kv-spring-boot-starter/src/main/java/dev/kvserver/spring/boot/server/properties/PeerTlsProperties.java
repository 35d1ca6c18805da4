package dev.kvserver.spring.boot.server.properties;

/**
 * TLS properties of the embedded server for other members.
 */
public class PeerTlsProperties extends TlsProperties {

	/**
	 * Whether to accept a certificate that is not for the address from which a member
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
