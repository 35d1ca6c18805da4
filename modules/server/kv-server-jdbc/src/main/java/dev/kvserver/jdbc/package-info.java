/**
 * Lets any number of servers share one store through a relational database. Start with
 * {@link dev.kvserver.jdbc.JdbcDatabase}.
 * <p>
 * Public API.
 */
@NullMarked
package dev.kvserver.jdbc;

import org.jspecify.annotations.NullMarked;
