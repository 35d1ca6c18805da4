/**
 * Gives the other modules access to a server beyond its public API. This package sits on
 * top of the server's internal layers, and hides them from those modules.
 * <p>
 * Internal: may change in every release.
 */
@NullMarked
package dev.kvserver.server.internal.access;

import org.jspecify.annotations.NullMarked;
