/**
 * The integration with systemd: its journal, and the notification that the server is
 * ready.
 */
@NullMarked
package dev.kvserver.etcd.systemd;

import org.jspecify.annotations.NullMarked;
