/**
 * The metric names of etcd, in one place.
 * <p>
 * Internal: may change in every release.
 */
@NullMarked
package dev.kvserver.server.internal.support.metrics;

import org.jspecify.annotations.NullMarked;
