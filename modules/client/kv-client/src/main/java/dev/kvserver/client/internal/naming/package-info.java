/**
 * Internal: gRPC's name resolver for registered services.
 * <p>
 * {@code KvServices} keeps instances of services registered, and resolves services to
 * their instances. All users of a service share one watch ({@code ServiceWatch}),
 * including the gRPC channels with targets like {@code etcd:///orders}
 * ({@code ServiceResolver}). Keys and values have the same format as in etcd's Go package
 * {@code naming}.
 */
@NullMarked
package dev.kvserver.client.internal.naming;

import org.jspecify.annotations.NullMarked;
