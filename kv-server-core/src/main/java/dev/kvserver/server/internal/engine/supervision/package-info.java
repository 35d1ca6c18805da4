/**
 * Keeps a server running: replaces an engine that has failed, and reports whether the
 * server is live.
 * <p>
 * Internal: may change in every release.
 */
@NullMarked
package dev.kvserver.server.internal.engine.supervision;

import org.jspecify.annotations.NullMarked;
