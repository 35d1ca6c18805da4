/**
 * HTTP/2 connections: frames, header compression, flow control and limits. Independent of
 * the protocol above HTTP/2.
 * <p>
 * Start reading at {@code Http2Connection}, {@code Http2Streams} and {@code Http2Output}.
 * <p>
 * All state of a connection is changed on its event loop. Input is split into frames
 * ({@code FrameReader}), and the output of a turn is sent at its end. A turn takes at
 * most half a millisecond; then other connections are served.
 * <p>
 * Most requests of a connection have the same header block, which is recognized without
 * decoding it again ({@code RecentBlocks}, {@code Http2Head}). That is only correct while
 * the header table is unchanged. Netty's decoder does not report this, hence
 * {@code HpackDecoder}.
 * <p>
 * Responses are only encoded when they can be sent. Until then they wait as objects
 * ({@code Payload}). Long lists are encoded a few keys at a time, and streams take turns.
 * {@code MemoryBudget} counts responses in transit, each until its last byte was sent.
 * Large responses and watches wait while it is exhausted ({@code StreamingResponseCall}),
 * and {@code Watchdog} resets streams that are hardly read while others wait. Nothing
 * holds back a whole connection, since all clients of a proxy share one. Large requests
 * have a budget of their own. A stream only gets a window for one when all its memory is
 * reserved, and keeps that until its service responds ({@code RequestMemory}). While many
 * wait, new streams start with a small window ({@code ReceiveWindow}).
 * {@code MessageSizeEstimator} estimates the objects of requests before they are parsed.
 * <p>
 * Internal: may change in every release.
 */
@NullMarked
package dev.kvserver.server.internal.transport.http2;

import org.jspecify.annotations.NullMarked;
