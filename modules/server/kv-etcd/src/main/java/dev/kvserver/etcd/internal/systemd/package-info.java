/**
 * The integration with systemd: its journal, and the notification that the server is
 * ready.
 * <p>
 * Internal: may change in every release.
 */
@NullMarked
package dev.kvserver.etcd.internal.systemd;

import org.jspecify.annotations.NullMarked;
