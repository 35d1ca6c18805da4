/**
 * The flags of etcd: their names, types and defaults, and the configuration file.
 */
@NullMarked
package dev.kvserver.etcd.flags;

import org.jspecify.annotations.NullMarked;
