package dev.kvserver.spring.boot.server;

import java.time.Duration;

/**
 * Keepalive settings of the client port. A bean of this type is used instead of the
 * properties below {@code kv.server.grpc.keepalive}.
 *
 * @param minTime minimum interval between pings of a client; connections with more
 * frequent pings are closed
 * @param permitWithoutStream whether clients may ping while they have no active calls
 * @param interval time without traffic after which the server pings a client; disabled
 * when zero
 * @param timeout time to wait for the response to a ping before the connection is closed
 */
public record KvKeepalivePolicy(Duration minTime, boolean permitWithoutStream, Duration interval, Duration timeout) {

}
