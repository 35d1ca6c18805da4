/**
 * The files that only a member of a cluster has in addition to its log and its store.
 * <p>
 * Start reading at {@code MemberDirectory}.
 * <p>
 * Internal: may change in every release.
 */
@NullMarked
package dev.kvserver.raft.internal.files;

import org.jspecify.annotations.NullMarked;
