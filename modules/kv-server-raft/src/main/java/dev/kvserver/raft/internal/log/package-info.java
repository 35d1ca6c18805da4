/**
 * The log of the cluster on this member's disk.
 * <p>
 * Internal: may change in every release.
 */
@NullMarked
package dev.kvserver.raft.internal.log;

import org.jspecify.annotations.NullMarked;
