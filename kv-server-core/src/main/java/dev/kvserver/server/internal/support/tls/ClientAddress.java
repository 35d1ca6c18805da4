package dev.kvserver.server.internal.support.tls;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.List;

import dev.kvserver.server.internal.shared.crypto.CertificateNames;

/**
 * Checks whether the certificate of a client matches the client's address, as etcd does
 * for other members. A certificate without addresses and host names is valid everywhere.
 */
final class ClientAddress {

	private ClientAddress() {
	}

	/**
	 * Checks a client. Blocks on DNS if the certificate contains host names.
	 * @param certificate the certificate
	 * @param address the address of the client
	 * @throws CertificateException if the certificate is for other hosts
	 */
	static void check(X509Certificate certificate, InetAddress address) throws CertificateException {
		List<String> hosts = CertificateNames.hosts(certificate);
		boolean anywhere = hosts.isEmpty() && !CertificateNames.hasAddresses(certificate);
		if (anywhere || CertificateNames.isValidFor(certificate, address.getHostAddress())) {
			return;
		}
		String name = hosts.isEmpty() ? "" : nameOf(address);
		if (hosts.stream().noneMatch((host) -> isAt(host, name, address))) {
			throw new CertificateException("the certificate is not for the address " + address.getHostAddress()
					+ " of the client, but for " + certificate.getSubjectAlternativeNames());
		}
	}

	/** Performs a reverse lookup, ignoring any name that the address already holds. */
	private static String nameOf(InetAddress address) {
		try {
			return InetAddress.getByAddress(address.getAddress()).getCanonicalHostName();
		}
		catch (UnknownHostException ex) {
			throw new IllegalStateException("The length of an address is always valid", ex);
		}
	}

	private static boolean isAt(String host, String name, InetAddress address) {
		if (host.startsWith("*.")) {
			return name.endsWith(host.substring(1));
		}
		try {
			return host.equals(name) || Arrays.asList(InetAddress.getAllByName(host)).contains(address);
		}
		catch (UnknownHostException ex) {
			return false;
		}
	}

}
