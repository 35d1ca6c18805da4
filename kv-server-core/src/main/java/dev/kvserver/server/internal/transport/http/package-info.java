/**
 * The HTTP endpoints of a port: version, health, metrics and debugging, and the routes
 * for the JSON gateway.
 * <p>
 * Start reading at {@code HttpConnection}, {@code ProbeRoutes} and {@code MetricsRoute}.
 * <p>
 * An {@code Exchange} processes an HTTP request, whether it comes from an
 * {@code HttpConnection} (HTTP/1) or an {@code EndpointStream} (HTTP/2).
 * {@code HttpAccess} rejects requests from other origins before any route is chosen. A
 * request is processed when its body is complete, except for handlers that read the body
 * themselves ({@code HttpBody}), such as streams of the gateway and WebSockets
 * ({@code WebSocketConnection}).
 * <p>
 * Internal: may change in every release.
 */
@NullMarked
package dev.kvserver.server.internal.transport.http;

import org.jspecify.annotations.NullMarked;
