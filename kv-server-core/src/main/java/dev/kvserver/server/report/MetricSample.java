package dev.kvserver.server.report;

import java.util.List;

import dev.kvserver.api.KvSpi;

/**
 * One value of a metric.
 *
 * @param suffix the suffix of the name, such as {@code _bucket}; empty for most types
 * @param labels alternating names and values, sorted by name; {@code le} of histograms is
 * last
 * @param value the value
 */
@KvSpi
public record MetricSample(String suffix, List<String> labels, double value) {

}
