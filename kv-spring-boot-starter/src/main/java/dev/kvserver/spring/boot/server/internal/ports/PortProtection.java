package dev.kvserver.spring.boot.server.internal.ports;

import java.security.cert.X509Certificate;
import java.util.List;

/**
 * How a port of the application is protected, according to its properties.
 *
 * @param tls whether it only accepts connections with TLS
 * @param protocols the JDK names of the TLS versions, empty for the defaults
 * @param authorities the issuers that it trusts, if it requires a verified certificate
 * from each client; otherwise empty
 * @param remedy advice on which properties protect the port, in complete sentences
 */
public record PortProtection(boolean tls, List<String> protocols, List<X509Certificate> authorities, String remedy) {

	/** Describes a port without TLS. */
	public static PortProtection none(String remedy) {
		return new PortProtection(false, List.of(), List.of(), remedy);
	}

}
