/**
 * Queries for the console and for diagnostics: folders, searches, past changes and the
 * largest prefixes.
 * <p>
 * Start reading at {@code VisibleKeys}, which restricts a view to the keys that the
 * caller may read.
 * <p>
 * Internal: may change in every release.
 */
@NullMarked
package dev.kvserver.server.internal.store.mvcc.browse;

import org.jspecify.annotations.NullMarked;
