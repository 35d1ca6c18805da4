/**
 * What all gRPC services share: statuses, response headers and the memory of calls.
 * <p>
 * Start reading at {@code Statuses} and {@code UnaryCompletion}.
 * <p>
 * The index knows the size of a response before it is built ({@code RangeSize}), and
 * before a write is logged ({@code RequestCost}). A large response waits until the
 * {@code MemoryBudget} has enough memory, and reserves it until the response was sent
 * ({@code LargeResponses}), over gRPC ({@code CallMemoryTracker}) and through the gateway
 * ({@code UnreadResponses}). A response that is larger than the whole budget is refused,
 * and nothing is written. Sizes that the index does not know, such as those of earlier
 * values, are taken from the budget while the response is built ({@code ResponseMemory}).
 * <p>
 * This holds for each method that returns stored bytes, and {@code StoredBytesTests}
 * fails for a method that it does not know. A service must not pass such a response
 * through a future, which would keep it after its memory was released.
 * <p>
 * Internal: may change in every release.
 */
@NullMarked
package dev.kvserver.server.internal.service.rpc;

import org.jspecify.annotations.NullMarked;
