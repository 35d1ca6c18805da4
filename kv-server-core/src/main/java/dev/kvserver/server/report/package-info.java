/**
 * Metrics and statistics of a server.
 * <p>
 * Public: applications may use these types.
 */
@NullMarked
package dev.kvserver.server.report;

import org.jspecify.annotations.NullMarked;
