/**
 * Extensions that an application can add to the client port: HTTP handlers, gRPC
 * services, interceptors, and its own authentication.
 * <p>
 * Public: applications may use these types.
 */
@NullMarked
package dev.kvserver.server.extension;

import org.jspecify.annotations.NullMarked;
