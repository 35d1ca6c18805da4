package dev.kvserver.server.internal.shared.crypto;

import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;

import javax.naming.InvalidNameException;
import javax.naming.NamingException;
import javax.naming.directory.Attribute;
import javax.naming.ldap.LdapName;

import dev.kvserver.api.internal.tls.ServerTrustManager;
import io.netty.util.NetUtil;

/** Reads the names in a certificate. */
public final class CertificateNames {

	private static final int DNS_NAME = 2;

	private static final int IP_ADDRESS = 7;

	private CertificateNames() {
	}

	/** The common name of the subject (the last one of several), or an empty string. */
	public static String commonName(X509Certificate certificate) {
		try {
			LdapName subject = new LdapName(certificate.getSubjectX500Principal().getName());
			// getName() and LdapName each reverse the order, so this finds the last CN.
			for (int i = subject.size() - 1; i >= 0; i--) {
				Attribute names = subject.getRdn(i).toAttributes().get("CN");
				if (names != null && names.get() instanceof String name) {
					return name;
				}
			}
			return "";
		}
		catch (InvalidNameException ex) {
			return "";
		}
		catch (NamingException ex) {
			throw new IllegalStateException("A parsed name must be readable", ex);
		}
	}

	/**
	 * Whether a certificate is valid for a host. As in Go, only the subject alternative
	 * names are used, and {@code *} can replace the first label.
	 * @param host a name or an IP address
	 */
	public static boolean isValidFor(X509Certificate certificate, String host) throws CertificateException {
		byte[] address = NetUtil.createByteArrayFromIpAddressString(host);
		if (address == null) {
			return hosts(certificate).stream().anyMatch((name) -> ServerTrustManager.matches(name, host));
		}
		return names(certificate, IP_ADDRESS).stream()
			.anyMatch((name) -> Arrays.equals(address, NetUtil.createByteArrayFromIpAddressString(name)));
	}

	/** Whether a certificate contains IP addresses. */
	public static boolean hasAddresses(X509Certificate certificate) throws CertificateException {
		return !names(certificate, IP_ADDRESS).isEmpty();
	}

	/** The host names for which a certificate is valid; they can start with {@code *}. */
	public static List<String> hosts(X509Certificate certificate) throws CertificateException {
		return names(certificate, DNS_NAME);
	}

	private static List<String> names(X509Certificate certificate, int type) throws CertificateException {
		Collection<List<?>> names = certificate.getSubjectAlternativeNames();
		return (names == null) ? List.of()
				: names.stream()
					.filter((name) -> name.get(0).equals(type))
					.map((name) -> String.valueOf(name.get(1)))
					.toList();
	}

}
