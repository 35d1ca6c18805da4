/**
 * The port for other members, and its responses to an etcd of another cluster.
 * <p>
 * Internal: may change in every release.
 */
@NullMarked
package dev.kvserver.server.internal.transport.peer;

import org.jspecify.annotations.NullMarked;
