/**
 * What the other modules can do with a server beyond its API. It stands above the layers,
 * which they do not see.
 * <p>
 * Internal: may change in every release.
 */
@NullMarked
package dev.kvserver.server.internal.access;

import org.jspecify.annotations.NullMarked;
