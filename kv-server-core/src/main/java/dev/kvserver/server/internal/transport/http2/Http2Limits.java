package dev.kvserver.server.internal.transport.http2;

/**
 * The limits of the HTTP/2 connections of a port.
 *
 * @param windowBytes the flow-control window of a stream, and the largest one of a
 * connection; at least 65,535
 * @param maxHeaderBytes the maximum size of a header list
 * @param maxStreams the maximum number of concurrent streams of a connection, 0 for no
 * limit
 * @param maxResets how many unanswered streams of a connection may be reset within 30
 * seconds, 0 for no limit
 * @param peerPort whether connections with a login are those of other replicas
 * @param minPingNanos the minimum time between two pings of a client
 * @param pingsWithoutStream whether clients may also send pings while no stream is open
 * @param keepAliveNanos after which time without input the server sends a ping, 0 for
 * never
 * @param keepAliveTimeoutNanos how long the server waits for the response to a ping
 * @param handshakeNanos how long a client may take to send its settings
 * @param memory the memory that all connections share
 */
public record Http2Limits(int windowBytes, int maxHeaderBytes, int maxStreams, int maxResets, boolean peerPort,
		long minPingNanos, boolean pingsWithoutStream, long keepAliveNanos, long keepAliveTimeoutNanos,
		long handshakeNanos, Http2Memory memory) {
}
