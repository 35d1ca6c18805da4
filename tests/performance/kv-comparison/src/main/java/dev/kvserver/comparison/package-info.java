/**
 * One Spring application that runs on KV Server, Redis or Hazelcast, and a driver that
 * starts and measures it. Start reading at {@link dev.kvserver.comparison.Comparison}.
 */
@NullMarked
package dev.kvserver.comparison;

import org.jspecify.annotations.NullMarked;
