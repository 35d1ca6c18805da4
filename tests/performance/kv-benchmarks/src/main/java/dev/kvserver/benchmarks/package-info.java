/**
 * What the benchmarks have in common.
 */
@NullMarked
package dev.kvserver.benchmarks;

import org.jspecify.annotations.NullMarked;
