/**
 * HTTP/2 connections: frames, header compression, flow control and limits. Independent of
 * the protocol above HTTP/2.
 * <p>
 * Start reading at {@code Http2Connection}, {@code Http2Streams} and {@code Http2Output}.
 * <p>
 * All state of a connection is changed on its event loop. The connections of an event
 * loop take turns. In its turn, a connection splits its input into frames
 * ({@code FrameReader}), and sends the resulting output at the end. A turn takes at most
 * half a millisecond; then other connections are served.
 * <p>
 * Most requests on a connection have the same header block, which is recognized without
 * decoding it again ({@code RecentBlocks}, {@code Http2Head}). That is only correct while
 * the header table is unchanged. Netty's decoder does not report changes to the table,
 * which is why this package has its own {@code HpackDecoder}.
 * <p>
 * Responses are only encoded when they can be sent. Until then they wait as objects
 * ({@code Payload}). Long lists are encoded a few keys at a time, and streams take turns.
 * {@code MemoryBudget} counts responses in transit, and releases each response's memory
 * once its last byte has been sent. Large responses and watches wait while the budget is
 * exhausted ({@code StreamingResponseCall}), and {@code Watchdog} resets stalled streams
 * while other streams wait for memory. Backpressure never applies to a whole connection,
 * since all clients behind a proxy share one connection. Large requests have a budget of
 * their own. A stream only gets the flow-control window for a large request once the
 * memory for the whole request is reserved. The stream holds the reservation until its
 * service responds ({@code RequestMemory}). While many requests wait, new streams start
 * with a small window ({@code ReceiveWindow}). {@code MessageSizeEstimator} estimates the
 * heap usage of a request before it is parsed.
 * <p>
 * Internal: may change in every release.
 */
@NullMarked
package dev.kvserver.server.internal.transport.http2;

import org.jspecify.annotations.NullMarked;
