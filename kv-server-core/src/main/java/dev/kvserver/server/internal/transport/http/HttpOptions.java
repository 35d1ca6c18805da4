package dev.kvserver.server.internal.transport.http;

import java.time.Duration;

import dev.kvserver.server.internal.support.memory.MemoryBudget;
import dev.kvserver.server.options.HttpAccess;

/**
 * The options of HTTP/1 connections.
 *
 * @param maxHeadBytes the maximum size of all headers, in bytes, positive
 * @param idleTimeout how long a client may take to complete its next request, and to read
 * a response; positive
 * @param access the hosts and origins that are allowed
 * @param memory counts responses that clients have not read yet
 */
public record HttpOptions(int maxHeadBytes, Duration idleTimeout, HttpAccess access, MemoryBudget memory) {

}
