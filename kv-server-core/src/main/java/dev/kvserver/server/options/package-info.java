/**
 * The server's options, grouped by topic. The entry point is
 * {@link dev.kvserver.server.options.KvServerOptions}.
 * <p>
 * Public: applications may use these types.
 */
@NullMarked
package dev.kvserver.server.options;

import org.jspecify.annotations.NullMarked;
