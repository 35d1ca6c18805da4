package dev.kvserver.spring.boot.test;

import java.net.SocketAddress;

/**
 * The connections of one of the application's own gRPC servers. This interface keeps the
 * optional classes of those servers out of the code that every test loads.
 */
interface DroppableConnections {

	/** Whether these are the connections of the port with the given address. */
	boolean covers(SocketAddress address);

	/** Closes the connections abruptly, and returns when they are closed. */
	void drop();

}
