/**
 * The {@code etcd} command: flags, startup and shutdown.
 * <p>
 * Internal: may change in every release.
 */
@NullMarked
package dev.kvserver.etcd.internal;

import org.jspecify.annotations.NullMarked;
