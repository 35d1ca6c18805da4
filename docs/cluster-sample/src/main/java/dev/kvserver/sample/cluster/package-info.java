/**
 * Extends the sample for several instances, with shared sessions and configuration, a
 * leader, and discovery.
 */
@NullMarked
package dev.kvserver.sample.cluster;

import org.jspecify.annotations.NullMarked;
