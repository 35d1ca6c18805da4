/**
 * The KV service, which validates, admits and samples reads and writes.
 * <p>
 * Start reading at {@code KvService} and {@code KvRequests}.
 * <p>
 * A write without permission is rejected before it is logged. Transactions that visit
 * many keys are proposed one at a time, so that they cannot fill a batch
 * ({@code ExpensiveTxns}). Pending writes are counted at their maximum size, and further
 * writes wait while the pending writes could take an eighth of the free space
 * ({@code WriteWindow}).
 * <p>
 * Requests that do not write, such as ranges, use the newest view on the calling thread,
 * without a lock. Large reads, and reads of values on disk, run on a small pool of reader
 * threads. If thousands of reads are waiting, the calling thread reads as well, which
 * slows down the clients instead of rejecting their requests.
 * <p>
 * {@code TrafficSampler} samples requests into a ring buffer while the console asks for
 * them. At other times, its overhead is one volatile read per request.
 * <p>
 * Internal: may change in every release.
 */
@NullMarked
package dev.kvserver.server.internal.service.kv;

import org.jspecify.annotations.NullMarked;
