/**
 * What a server does as a member: forming or joining a cluster, and the periodic tasks of
 * its leader.
 * <p>
 * Internal: may change in every release.
 */
@NullMarked
package dev.kvserver.server.internal.engine.membership;

import org.jspecify.annotations.NullMarked;
