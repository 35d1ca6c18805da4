/**
 * Reads the store at one revision: ranges, the reads of transactions, and events.
 * <p>
 * Start reading at {@code StoreView} and {@code RangeReader}. A view is immutable, so
 * requests and {@code BackgroundJobs} read it without a lock.
 * <p>
 * Internal: may change in every release.
 */
@NullMarked
package dev.kvserver.server.internal.store.mvcc.view;

import org.jspecify.annotations.NullMarked;
