/**
 * The listening port: TLS, gRPC over HTTP/2, and HTTP/1. Manages connections until they
 * are closed.
 * <p>
 * Internal: may change in every release.
 */
@NullMarked
package dev.kvserver.server.internal.transport.port;

import org.jspecify.annotations.NullMarked;
