/**
 * Options of the server by concern, for
 * {@link dev.kvserver.server.options.KvServerOptions}.
 * <p>
 * Public: applications may use these types.
 */
@NullMarked
package dev.kvserver.server.options;

import org.jspecify.annotations.NullMarked;
