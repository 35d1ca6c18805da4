/**
 * Ordered key-value storage in RocksDB or in memory, and access to files.
 * <p>
 * Start reading at {@code Storage}, {@code RocksStorage}, {@code DataDirectory} and
 * {@code Disk}.
 * <p>
 * All access to files goes through {@code Disk}. Tests replace it by a simulated one that
 * crashes, tears or fails every single call. The in-memory store has the same structure
 * with a log that only counts.
 * <p>
 * {@code DataFile} and {@code DataLayout} describe the data directory. {@code MemberData}
 * finds out through {@code Disk} whose data it has, and sets files aside.
 * <p>
 * Background work shares the disk with the log, so it gives way to writes. The scans of
 * hashes and snapshots pause ({@code ScanThrottle}), and RocksDB merges its files slowly
 * unless something waits for that ({@code RocksCompactionThrottle}).
 * <p>
 * A member that finds its store damaged marks it, so that the next start verifies it
 * ({@code RocksCorruption}).
 * <p>
 * Internal: may change in every release.
 */
@NullMarked
package dev.kvserver.server.internal.store.storage;

import org.jspecify.annotations.NullMarked;
