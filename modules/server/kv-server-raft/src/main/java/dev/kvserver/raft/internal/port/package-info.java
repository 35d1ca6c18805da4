/**
 * The port for other members, and its responses to an etcd of another cluster.
 * <p>
 * {@code PeerPort} is a second {@code KvPort}, for other members. It is opened before the
 * engine and closed after it, and stays open while a failed engine is replaced. gRPC
 * services for members are registered there ({@code PeerPort.serve}). An etcd cannot be a
 * member; it receives the responses that etcd has for servers of other clusters
 * ({@code PeerEndpoints}).
 * <p>
 * Internal: may change in every release.
 */
@NullMarked
package dev.kvserver.raft.internal.port;

import org.jspecify.annotations.NullMarked;
