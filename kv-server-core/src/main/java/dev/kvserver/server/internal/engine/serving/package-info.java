/**
 * Offers an engine to clients: its gRPC services, their interceptors, and the HTTP
 * endpoints of the client port.
 * <p>
 * Internal: may change in every release.
 */
@NullMarked
package dev.kvserver.server.internal.engine.serving;

import org.jspecify.annotations.NullMarked;
