/**
 * The ports: sockets, TLS, HTTP/1, HTTP/2, gRPC and the JSON gateway. Turns bytes into
 * calls of the services.
 * <p>
 * Internal: may change in every release.
 */
@NullMarked
package dev.kvserver.server.internal.transport;

import org.jspecify.annotations.NullMarked;
