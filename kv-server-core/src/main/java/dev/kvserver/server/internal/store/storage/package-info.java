/**
 * Ordered key-value storage in RocksDB or in memory, and access to files.
 * <p>
 * Internal: may change in every release.
 */
@NullMarked
package dev.kvserver.server.internal.store.storage;

import org.jspecify.annotations.NullMarked;
