/**
 * Appends to the log in the database, and follows it. Start reading at {@code LogState},
 * which has the rules, and {@code DatabaseLoop}, which has the thread.
 * <p>
 * Internal: may change in every release.
 */
@NullMarked
package dev.kvserver.jdbc.internal.log;

import org.jspecify.annotations.NullMarked;
