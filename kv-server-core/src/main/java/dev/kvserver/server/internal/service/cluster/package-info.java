/**
 * The Cluster service, and the calls of other members to the leader.
 * <p>
 * Internal: may change in every release.
 */
@NullMarked
package dev.kvserver.server.internal.service.cluster;

import org.jspecify.annotations.NullMarked;
