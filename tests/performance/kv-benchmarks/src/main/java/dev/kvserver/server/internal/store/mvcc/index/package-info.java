/** Benchmarks that reach into the package. */
@NullMarked
package dev.kvserver.server.internal.store.mvcc.index;

import org.jspecify.annotations.NullMarked;
