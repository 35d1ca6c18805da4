package dev.kvserver.server.internal.transport.port;

/**
 * The use of a port, which determines the names of its threads and its name in the log.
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

	/** The name in the messages of etcd's log. */
	String endpoint() {
		return this.endpoint;
	}

	/** The start of the names of its threads. */
	String threads() {
		return this.threads;
	}

}
