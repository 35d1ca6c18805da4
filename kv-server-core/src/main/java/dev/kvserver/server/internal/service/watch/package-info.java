/**
 * Watchers, and the delivery of events to them.
 * <p>
 * Start reading at {@code WatchLoop} and {@code CatchUp}.
 * <p>
 * A watch without a start revision begins after the revision that the store has when the
 * request is received. The receiving thread records that revision, so the watch never
 * misses a write that the client sends after the request.
 * <p>
 * Single-key watchers are looked up in a hash table, and range watchers in an interval
 * tree.
 * <p>
 * Responses are encoded once for all watchers of a range and passed to the port in
 * batches ({@code EncodedMessages}). Cached previous values have their own memory limit
 * ({@code EventEncoder}). A large revision is read from the store in steps
 * ({@code LargeRevision}). If the watcher has not set {@code fragment}, the revision is
 * measured first, and then sent as one message in parts ({@code ResponsePart}). The port
 * and the gateway write the parts as they arrive, and a forwarding replica passes them on
 * ({@code ResponseParts}). On other transports, the watcher is cancelled. The deletions
 * in a large revision stay in memory while they are matched with watchers. To save
 * memory, these events share their keys with the index.
 * <p>
 * Internal: may change in every release.
 */
@NullMarked
package dev.kvserver.server.internal.service.watch;

import org.jspecify.annotations.NullMarked;
