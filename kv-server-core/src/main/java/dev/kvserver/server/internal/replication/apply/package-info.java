/**
 * Applies committed requests to the state of the server.
 * <p>
 * Internal: may change in every release.
 */
@NullMarked
package dev.kvserver.server.internal.replication.apply;

import org.jspecify.annotations.NullMarked;
