/**
 * The listening port: TLS, gRPC over HTTP/2, and HTTP/1. Manages connections until they
 * are closed.
 * <p>
 * Start reading at {@code KvPort}, {@code PortServer} and {@code GrpcConnection}.
 * <p>
 * {@code PortServer} opens the sockets and reads the first bytes of each connection: the
 * HTTP/2 preface selects {@code Http2Connection}, and anything else selects HTTP/1. With
 * TLS, {@code TlsHandshakeHandler} performs the handshake first, on separate threads, and
 * ALPN selects the protocol. {@code TlsContext} is replaced as a whole when certificates
 * are reloaded. Renewed PEM files need no reload, since {@code ReloadingKeyManager}
 * checks them at each handshake, as etcd does.
 * <p>
 * {@code GrpcConnection} determines the type of each request. A gRPC call becomes a
 * {@code ServiceStream}, which delivers its events to the interceptors and the service
 * through gRPC's public API. The interceptors and the service respond through a
 * {@code ServiceCall}, on any thread. No call bypasses the interceptors, so an
 * interceptor that has nothing to do for a call passes the call on without wrapping it. A
 * call has no timer of its own: its connection has a single timer for all deadlines. Over
 * TLS, a request that is not a gRPC call becomes an {@code EndpointStream}.
 * <p>
 * {@code Sockets} opens further sockets of the same port: unix sockets, and sockets that
 * serve only HTTP or only metrics. {@code InProcessPort} serves stubs in the same JVM.
 * <p>
 * Stopping has two steps. During the drain, health checks report NOT_SERVING, clients
 * receive a GOAWAY, streams end with UNAVAILABLE "etcdserver: server stopped", and active
 * calls can finish. Closing then ends everything that is still open. The starter drains
 * the port in the same phase as web servers, and closes the port near the end of the
 * context's shutdown.
 * <p>
 * Internal: may change in every release.
 */
@NullMarked
package dev.kvserver.server.internal.transport.port;

import org.jspecify.annotations.NullMarked;
