/**
 * The write-ahead log, the code that adds proposals to it, and the barrier for
 * linearizable reads.
 * <p>
 * Start reading at {@code LogLoop}, {@code SegmentLog} and {@code SegmentWalk}.
 * <p>
 * {@code LogRetention} flushes the store together with the applied index, and then
 * deletes the segments that are no longer needed.
 * <p>
 * If the server acknowledges before it syncs ({@code SyncPolicy}, {@code LogSync}),
 * several frames can be incomplete after a power failure. Each frame records how much of
 * the preceding data was synced, which distinguishes lost writes from damage. After a
 * power failure, the store may have writes that the log has lost, in which case the log
 * continues after those writes.
 * <p>
 * Everything in the log must be readable again: {@code NestingLimit} limits how deeply
 * requests are nested, including requests to the embedded store.
 * <p>
 * Internal: may change in every release.
 */
@NullMarked
package dev.kvserver.server.internal.replication.log;

import org.jspecify.annotations.NullMarked;
