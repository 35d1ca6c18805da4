/**
 * How a server starts from a database, and reloads from it. Start reading at
 * {@code DatabaseTopology}.
 * <p>
 * Internal: may change in every release.
 */
@NullMarked
package dev.kvserver.jdbc.internal;

import org.jspecify.annotations.NullMarked;
