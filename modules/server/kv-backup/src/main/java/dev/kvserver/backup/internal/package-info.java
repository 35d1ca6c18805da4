/**
 * Makes and restores backups. Start with {@code RunningBackups}, which a server runs, and
 * {@code Backups}, with which the command lists, verifies and restores them.
 * <p>
 * Internal: may change in every release.
 */
@NullMarked
package dev.kvserver.backup.internal;

import org.jspecify.annotations.NullMarked;
