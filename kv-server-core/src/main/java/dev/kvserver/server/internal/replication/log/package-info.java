/**
 * The write-ahead log, how proposals are added to it, and the barrier for linearizable
 * reads.
 * <p>
 * Start reading at {@code LogLoop}, {@code SegmentLog} and {@code SegmentWalk}.
 * <p>
 * {@code LogRetention} flushes the store together with the applied index, and then
 * deletes the segments that are no longer needed.
 * <p>
 * If the server acknowledges before it syncs ({@code SyncPolicy}, {@code LogSync}),
 * several frames can be incomplete after a power failure. Each frame contains how much
 * before it was synced, which distinguishes a loss from damage. The store may then have
 * writes that the log has lost, and the log continues after them.
 * <p>
 * Everything in the log must be readable again: {@code NestingLimit} limits how deeply
 * requests are nested, also those of the embedded store.
 * <p>
 * Internal: may change in every release.
 */
@NullMarked
package dev.kvserver.server.internal.replication.log;

import org.jspecify.annotations.NullMarked;
