package dev.kvserver.server.internal.transport.http2;

/**
 * The limits for a port's HTTP/2 connections.
 *
 * @param windowBytes the flow-control window of a stream, and the maximum window of a
 * connection; at least 65,535
 * @param maxHeaderBytes the maximum size of a header list
 * @param maxStreams the maximum number of concurrent streams per connection, 0 for no
 * limit
 * @param maxResets how many unanswered streams may be reset on a connection within 30
 * seconds, 0 for no limit
 * @param peerPort whether this is the peer port, where authenticated connections come
 * from other instances
 * @param minPingNanos the minimum time between two pings from a client
 * @param pingsWithoutStream whether clients may also send pings while no stream is open
 * @param keepAliveNanos how long a connection may go without input before the server
 * sends a ping, or 0 to disable these pings
 * @param keepAliveTimeoutNanos how long the server waits for the response to a ping
 * @param maxAgeNanos how long a connection may exist, 0 for no limit
 * @param graceNanos how long streams may continue after that
 * @param maxIdleNanos how long a connection may have no stream, 0 for no limit
 * @param handshakeNanos how long a client may take to send its settings
 * @param memory the memory that all connections share
 */
public record Http2Limits(int windowBytes, int maxHeaderBytes, int maxStreams, int maxResets, boolean peerPort,
		long minPingNanos, boolean pingsWithoutStream, long keepAliveNanos, long keepAliveTimeoutNanos,
		long maxAgeNanos, long graceNanos, long maxIdleNanos, long handshakeNanos, Http2Memory memory) {
}
