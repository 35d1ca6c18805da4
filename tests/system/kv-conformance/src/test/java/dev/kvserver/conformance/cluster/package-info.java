/**
 * Clusters of processes under faults, and whether their histories are linearizable.
 */
@NullMarked
package dev.kvserver.conformance.cluster;

import org.jspecify.annotations.NullMarked;
