/**
 * Internal: the interceptors, and etcd's services on the application's gRPC servers.
 * <p>
 * Start reading at {@code InterceptorChain}, which defines the order of the interceptors
 * for each server. Without any interceptors, the chain is empty, and calls stay on the
 * event loop.
 */
@NullMarked
package dev.kvserver.spring.boot.server.internal.grpc;

import org.jspecify.annotations.NullMarked;
