/**
 * How a server starts from a database, and reloads from it. Start reading at
 * {@code DatabaseLogProvider}.
 * <p>
 * Internal: may change in every release.
 */
@NullMarked
package dev.kvserver.jdbc.internal;

import org.jspecify.annotations.NullMarked;
