/**
 * Code that all gRPC services share: statuses, response headers and memory accounting for
 * calls.
 * <p>
 * Start reading at {@code Statuses} and {@code UnaryCompletion}.
 * <p>
 * The size of a response is calculated from the index before the response is built
 * ({@code RangeSize}). For a write, the size is calculated before the write is logged
 * ({@code RequestCost}). A large response waits until the {@code MemoryBudget} has enough
 * memory ({@code LargeResponses}). That memory stays reserved until the response has been
 * sent, either over gRPC ({@code CallMemoryTracker}) or through the gateway
 * ({@code UnreadResponses}). A response that is larger than the whole budget is rejected,
 * and nothing is written. The index does not know every size, for example the size of an
 * earlier value. The memory for such data is taken from the budget while the response is
 * built ({@code ResponseMemory}).
 * <p>
 * These rules apply to every method that returns stored bytes, and
 * {@code StoredBytesTests} fails for any method that it does not list. A service must not
 * pass a response with stored bytes through a future, because the future would retain the
 * response after its memory was released.
 * <p>
 * Internal: may change in every release.
 */
@NullMarked
package dev.kvserver.server.internal.service.rpc;

import org.jspecify.annotations.NullMarked;
