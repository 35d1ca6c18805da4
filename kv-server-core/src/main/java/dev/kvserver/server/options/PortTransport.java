package dev.kvserver.server.options;

/**
 * The socket implementation.
 */
public enum PortTransport {

	/** {@link #EPOLL} if it is available, otherwise {@link #NIO}. */
	AUTO,
	/** The sockets of the JDK. */
	NIO,
	/**
	 * Netty's native library on Linux. The port cannot be opened if the library is not
	 * available.
	 */
	EPOLL

}
