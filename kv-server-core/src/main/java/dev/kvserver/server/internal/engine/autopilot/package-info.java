/**
 * Keeps the voting members of a cluster as they are configured: replaces those that have
 * lost their data, and follows changes of the size. Passes the calls of a replica to
 * others while it cannot serve them itself.
 * <p>
 * Internal: may change in every release.
 */
@NullMarked
package dev.kvserver.server.internal.engine.autopilot;

import org.jspecify.annotations.NullMarked;
