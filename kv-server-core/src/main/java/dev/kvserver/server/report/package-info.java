/**
 * Metrics and statistics of a server.
 * <p>
 * Public: applications may use the types without {@link dev.kvserver.api.KvSpi}.
 */
@NullMarked
package dev.kvserver.server.report;

import org.jspecify.annotations.NullMarked;
