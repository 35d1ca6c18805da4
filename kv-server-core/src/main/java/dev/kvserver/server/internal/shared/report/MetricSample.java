package dev.kvserver.server.internal.shared.report;

import java.util.List;

/**
 * One value of a metric.
 *
 * @param suffix the suffix of the name, such as {@code _bucket}; empty for most types
 * @param labels alternating names and values, sorted by name; {@code le} of histograms is
 * last
 * @param value the value
 */
public record MetricSample(String suffix, List<String> labels, double value) {

}
