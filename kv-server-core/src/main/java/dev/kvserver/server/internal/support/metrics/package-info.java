/**
 * The metric names of etcd, in one place.
 * <p>
 * Start reading at {@code MetricRegistry}, {@code ServerMetrics}, {@code FailureLog} and
 * {@code LimitedLogger}.
 * <p>
 * Internal: may change in every release.
 */
@NullMarked
package dev.kvserver.server.internal.support.metrics;

import org.jspecify.annotations.NullMarked;
