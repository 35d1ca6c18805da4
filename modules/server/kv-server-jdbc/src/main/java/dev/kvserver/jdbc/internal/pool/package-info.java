/**
 * The pool of connections that the command and the starter give to a server.
 * <p>
 * Internal: may change in every release.
 */
@NullMarked
package dev.kvserver.jdbc.internal.pool;

import org.jspecify.annotations.NullMarked;
