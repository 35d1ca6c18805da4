/**
 * The JSON gateway, which serves etcd's methods over HTTP/1 (etcd-contract section 4.2).
 * It calls the services directly, with the same interceptors and checks as for gRPC.
 * <p>
 * Internal: may change in every release.
 */
@NullMarked
package dev.kvserver.server.internal.transport.gateway;

import org.jspecify.annotations.NullMarked;
