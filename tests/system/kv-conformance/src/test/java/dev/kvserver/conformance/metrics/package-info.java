/**
 * The metrics must have the same names and types as in etcd, and the same values after
 * the same requests.
 */
@NullMarked
package dev.kvserver.conformance.metrics;

import org.jspecify.annotations.NullMarked;
