/**
 * The Watch service, which connects gRPC calls to the watch loop.
 * <p>
 * Start reading at {@code WatchService}.
 * <p>
 * Internal: may change in every release.
 */
@NullMarked
package dev.kvserver.server.internal.service.watch.grpc;

import org.jspecify.annotations.NullMarked;
