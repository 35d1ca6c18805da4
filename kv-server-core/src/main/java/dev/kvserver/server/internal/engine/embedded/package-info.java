/**
 * The store for callers in the same JVM, without gRPC.
 * <p>
 * Start reading at {@code EmbeddedKvStore}.
 * <p>
 * Internal: may change in every release.
 */
@NullMarked
package dev.kvserver.server.internal.engine.embedded;

import org.jspecify.annotations.NullMarked;
