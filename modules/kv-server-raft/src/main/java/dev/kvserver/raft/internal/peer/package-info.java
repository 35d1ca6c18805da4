/**
 * The communication between members: gRPC streams between their peer URLs.
 * <p>
 * Internal: may change in every release.
 */
@NullMarked
package dev.kvserver.raft.internal.peer;

import org.jspecify.annotations.NullMarked;
