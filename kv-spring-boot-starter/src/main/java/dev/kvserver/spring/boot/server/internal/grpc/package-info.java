/**
 * Internal: the interceptors, and etcd's services on the application's gRPC servers.
 * <p>
 * The starter builds the list in {@code InterceptorChain}, from beans and properties.
 * Without any, it is empty, and calls stay on the event loop. Where Spring gRPC applies
 * the global interceptors itself, the chain leaves them out: on the application's server,
 * and for {@code ApplicationServices}. With a rate limit, each bean stands between the
 * two interceptors of a {@code KvLoginLimit}, and so do the global ones on the
 * application's server ({@code GlobalInterceptorsMarker}).
 */
@NullMarked
package dev.kvserver.spring.boot.server.internal.grpc;

import org.jspecify.annotations.NullMarked;
