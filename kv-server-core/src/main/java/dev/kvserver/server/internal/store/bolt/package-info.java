/**
 * Reads and writes the file format of bbolt, independent of the content.
 * <p>
 * Start reading at {@code BoltFormat}, {@code BoltWriter} and {@code BoltReader}.
 * <p>
 * Internal: may change in every release.
 */
@NullMarked
package dev.kvserver.server.internal.store.bolt;

import org.jspecify.annotations.NullMarked;
