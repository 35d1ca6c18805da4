package dev.kvserver.server.tls;

/** Whether a port requests certificates from clients. */
public enum ClientAuthentication {

	/** No certificates are requested. */
	NONE,
	/** Clients may present a certificate. If they do, it must be valid. */
	OPTIONAL,
	/** Clients need a valid certificate. */
	REQUIRE

}
