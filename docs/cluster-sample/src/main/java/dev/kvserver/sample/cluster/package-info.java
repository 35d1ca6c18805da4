/**
 * What the sample gains with several instances: shared sessions and configuration, a
 * leader, and discovery.
 */
@NullMarked
package dev.kvserver.sample.cluster;

import org.jspecify.annotations.NullMarked;
