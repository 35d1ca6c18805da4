/**
 * Exports the store as a database file of etcd, and imports such files.
 * <p>
 * Internal: may change in every release.
 */
@NullMarked
package dev.kvserver.server.internal.store.snapshot;

import org.jspecify.annotations.NullMarked;
