/**
 * Ordered key-value storage in RocksDB or in memory, and access to files.
 * <p>
 * Start reading at {@code Storage}, {@code RocksStorage}, {@code DataDirectory} and
 * {@code Disk}.
 * <p>
 * The log and the data directory access their files through {@code Disk}. Tests replace
 * it with a simulated disk that can inject a crash, a torn write or an error at any call.
 * An in-memory store has the same structure, but its log only counts entries.
 * <p>
 * {@code DataFile} and {@code DataLayout} describe the data directory. {@code MemberData}
 * uses {@code Disk} to determine whose data the directory contains, and sets files aside.
 * <p>
 * Background work shares the disk with the log, so it gives way to writes. The scans for
 * hashes and snapshots pause ({@code ScanThrottle}), and RocksDB merges its files slowly
 * unless something is waiting for the merge ({@code RocksCompactionThrottle}).
 * <p>
 * A member that finds its store damaged marks the store, so that its files are verified
 * at the next startup ({@code RocksCorruption}).
 * <p>
 * Internal: may change in every release.
 */
@NullMarked
package dev.kvserver.server.internal.store.storage;

import org.jspecify.annotations.NullMarked;
