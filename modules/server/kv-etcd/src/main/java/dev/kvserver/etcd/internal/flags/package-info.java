/**
 * The flags of etcd: their names, types and defaults, and the configuration file.
 * <p>
 * Internal: may change in every release.
 */
@NullMarked
package dev.kvserver.etcd.internal.flags;

import org.jspecify.annotations.NullMarked;
