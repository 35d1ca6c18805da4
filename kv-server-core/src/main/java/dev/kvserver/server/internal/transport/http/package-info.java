/**
 * The HTTP endpoints of a port: version, health, metrics and debugging, and the routes
 * for the JSON gateway.
 * <p>
 * Internal: may change in every release.
 */
@NullMarked
package dev.kvserver.server.internal.transport.http;

import org.jspecify.annotations.NullMarked;
