/**
 * The tables, the connections and all SQL. Start reading at {@code LogTable}.
 * <p>
 * Internal: may change in every release.
 */
@NullMarked
package dev.kvserver.jdbc.internal.sql;

import org.jspecify.annotations.NullMarked;
