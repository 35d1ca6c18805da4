package dev.kvserver.server.internal.transport.port;

/**
 * The role of a port, which determines the names of its threads and its name in the log.
 */
enum PortRole {

	/** Clients and monitoring. */
	CLIENTS("client", "kv-"),

	/** Other members of the cluster. */
	PEERS("peer", "kv-peer-");

	private final String endpoint;

	private final String threads;

	PortRole(String endpoint, String threads) {
		this.endpoint = endpoint;
		this.threads = threads;
	}

	/** The port's name in log messages, as in etcd. */
	String endpoint() {
		return this.endpoint;
	}

	/** The prefix of the port's thread names. */
	String threads() {
		return this.threads;
	}

}
