package dev.kvserver.server.options;

/**
 * How the server uses the network interfaces.
 *
 * @param reusePort whether to set {@code SO_REUSEPORT}, so that other processes can
 * listen on the same addresses
 * @param reuseAddress whether to set {@code SO_REUSEADDR}, so that an address can be used
 * while connections of an earlier process are in state TIME_WAIT
 * @param transport the implementation of sockets
 * @param eventLoopThreads number of threads that serve connections; 0 for one per core
 */
public record SocketOptions(boolean reusePort, boolean reuseAddress, PortTransport transport, int eventLoopThreads) {

	/** Reuses addresses, as etcd always does, but not ports; one thread per core. */
	public static final SocketOptions DEFAULTS = new SocketOptions(false, true, PortTransport.AUTO, 0);

	/**
	 * Checks the number of threads.
	 * @throws IllegalArgumentException naming the option and the value
	 */
	public SocketOptions {
		Checks.notNegative(eventLoopThreads, "eventLoopThreads");
	}

	/** Returns a copy with another {@link #reusePort()}. */
	public SocketOptions withReusePort(boolean value) {
		return new SocketOptions(value, this.reuseAddress, this.transport, this.eventLoopThreads);
	}

	/** Returns a copy with another {@link #reuseAddress()}. */
	public SocketOptions withReuseAddress(boolean value) {
		return new SocketOptions(this.reusePort, value, this.transport, this.eventLoopThreads);
	}

	/** Returns a copy with another {@link #transport()}. */
	public SocketOptions withTransport(PortTransport value) {
		return new SocketOptions(this.reusePort, this.reuseAddress, value, this.eventLoopThreads);
	}

	/** Returns a copy with another {@link #eventLoopThreads()}. */
	public SocketOptions withEventLoopThreads(int value) {
		return new SocketOptions(this.reusePort, this.reuseAddress, this.transport, value);
	}

}
