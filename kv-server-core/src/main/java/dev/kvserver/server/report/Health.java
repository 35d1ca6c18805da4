package dev.kvserver.server.report;

/**
 * The health of a server. Like the other reports, it prints the name of its interface.
 */
record Health(boolean up, boolean readable, boolean live, String reason) implements KvServerHealth {

	@Override
	public String toString() {
		return "KvServerHealth[up=%s, readable=%s, live=%s, reason=%s]".formatted(this.up, this.readable, this.live,
				this.reason);
	}

}
