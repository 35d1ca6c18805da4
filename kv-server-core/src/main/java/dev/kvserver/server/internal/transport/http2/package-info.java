/**
 * HTTP/2 connections: frames, header compression, flow control and limits. Independent of
 * the protocol above HTTP/2.
 * <p>
 * Internal: may change in every release.
 */
@NullMarked
package dev.kvserver.server.internal.transport.http2;

import org.jspecify.annotations.NullMarked;
