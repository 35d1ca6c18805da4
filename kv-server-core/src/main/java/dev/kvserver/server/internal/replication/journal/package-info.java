/**
 * The changes that wait for a backup.
 * <p>
 * Internal: may change in every release.
 */
@NullMarked
package dev.kvserver.server.internal.replication.journal;

import org.jspecify.annotations.NullMarked;
