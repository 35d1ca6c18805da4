/**
 * What an application can add to the client port: HTTP handlers, gRPC services,
 * interceptors, and its own authentication.
 * <p>
 * Public: applications may use the types without {@link dev.kvserver.api.KvSpi}.
 */
@NullMarked
package dev.kvserver.server.extension;

import org.jspecify.annotations.NullMarked;
