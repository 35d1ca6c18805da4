/**
 * Opens the data of an engine, restores it from a snapshot, and replays its log.
 * <p>
 * Internal: may change in every release.
 */
@NullMarked
package dev.kvserver.server.internal.engine.startup;

import org.jspecify.annotations.NullMarked;
