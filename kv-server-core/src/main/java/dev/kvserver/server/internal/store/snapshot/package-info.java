/**
 * Exports the store as a database file of etcd, and imports such files.
 * <p>
 * Start reading at {@code SnapshotFile} and {@code DatabaseImport}.
 * <p>
 * A snapshot is a file of bbolt, etcd's database library, with etcd's buckets. The file
 * starts with the position of its root and its number of pages, which are only known at
 * the end, and a stream cannot go back. So the store is pinned ({@code Storage.pin}) and
 * read twice by the same code: {@code BoltWriter} first counts the pages and then creates
 * them while the client reads them.
 * <p>
 * A marker in the data directory identifies an interrupted import. The writes that
 * {@code EtcdLog} reads become the first entries of the new log, and are replayed at
 * startup.
 * <p>
 * Internal: may change in every release.
 */
@NullMarked
package dev.kvserver.server.internal.store.snapshot;

import org.jspecify.annotations.NullMarked;
