/**
 * The listening port: TLS, gRPC over HTTP/2, and HTTP/1. Manages connections until they
 * are closed.
 * <p>
 * Start reading at {@code KvPort}, {@code PortServer} and {@code GrpcConnection}.
 * <p>
 * {@code PortServer} opens the sockets and reads the first bytes of each connection: the
 * preface of HTTP/2 leads to {@code Http2Connection}, everything else to HTTP/1. With
 * TLS, {@code TlsHandshakeHandler} performs the handshake first, on separate threads, and
 * ALPN decides. {@code TlsContext} is replaced as a whole when certificates are reloaded.
 * Renewed PEM files need no reload, since {@code ReloadingKeyManager} checks them at each
 * handshake, as etcd does.
 * <p>
 * {@code GrpcConnection} decides what a request is. A gRPC call becomes a
 * {@code ServiceStream}, which delivers its events to the interceptors and the service
 * through gRPC's public API. They respond through a {@code ServiceCall}, on any thread.
 * No call bypasses the interceptors, so one that has nothing to do for a call passes it
 * on without wrapping it. A call has no timer of its own: its connection has one for all
 * deadlines. Over TLS, any other request becomes an {@code EndpointStream}.
 * <p>
 * {@code Sockets} opens further sockets of the same port: unix sockets, and those for
 * HTTP or metrics only. {@code InProcessPort} serves stubs in the same JVM.
 * <p>
 * Stopping has two steps. During the drain, health checks report NOT_SERVING, clients
 * receive a GOAWAY, streams end with UNAVAILABLE "etcdserver: server stopped", and active
 * calls can finish. The close then ends everything that is still open. The starter drains
 * together with web servers, and closes near the end of the context's shutdown.
 * <p>
 * Internal: may change in every release.
 */
@NullMarked
package dev.kvserver.server.internal.transport.port;

import org.jspecify.annotations.NullMarked;
