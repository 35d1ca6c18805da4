/**
 * Several members that agree on the order of requests by Raft, with SOFAJRaft.
 * <p>
 * Internal: may change in every release.
 */
@NullMarked
package dev.kvserver.raft.internal;

import org.jspecify.annotations.NullMarked;
