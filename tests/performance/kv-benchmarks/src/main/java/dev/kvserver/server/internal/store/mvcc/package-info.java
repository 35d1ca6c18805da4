/** Benchmarks that reach into the package. */
@NullMarked
package dev.kvserver.server.internal.store.mvcc;

import org.jspecify.annotations.NullMarked;
