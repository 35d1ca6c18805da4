/**
 * Watchers, and the delivery of events to them.
 * <p>
 * Start reading at {@code WatchLoop} and {@code CatchUp}.
 * <p>
 * A watch without a start revision begins after the revision of the store when its
 * request was read, on the thread that read it. A write that the client sends after it is
 * therefore never missed.
 * <p>
 * Watchers of single keys are found by hash, those of ranges in an interval tree.
 * <p>
 * Responses are encoded once for all watchers of a range and passed to the port in
 * batches ({@code EncodedMessages}). Previous values have their own limit
 * ({@code EventEncoder}). A large revision is read from the store in steps
 * ({@code LargeRevision}). Without {@code fragment}, it is measured first, and then sent
 * as one message in parts ({@code ResponsePart}), which the port and the gateway write as
 * they come, and a replica passes on ({@code ResponseParts}). Other transports cancel the
 * watcher. The deletions of such a revision share their keys with the index while they
 * are matched with watchers.
 * <p>
 * Internal: may change in every release.
 */
@NullMarked
package dev.kvserver.server.internal.service.watch;

import org.jspecify.annotations.NullMarked;
