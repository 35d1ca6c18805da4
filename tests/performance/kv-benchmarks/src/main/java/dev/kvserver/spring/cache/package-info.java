/** Benchmarks that reach into the package. */
@NullMarked
package dev.kvserver.spring.cache;

import org.jspecify.annotations.NullMarked;
