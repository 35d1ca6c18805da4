package dev.kvserver.server.internal.shared.report;

import java.time.Instant;
import java.util.List;

/**
 * The current values of a metric.
 *
 * @param name the name of the metric
 * @param type the type of the metric
 * @param help the description
 * @param samples the values; empty if there are none yet
 * @param since when the server was opened or last reopened. The server's counters started
 * at 0 at that time
 */
public record MetricFamily(String name, MetricType type, String help, List<MetricSample> samples, Instant since) {

}
