/**
 * The write-ahead log, how proposals are added to it, and the barrier for linearizable
 * reads.
 * <p>
 * Internal: may change in every release.
 */
@NullMarked
package dev.kvserver.server.internal.replication.log;

import org.jspecify.annotations.NullMarked;
