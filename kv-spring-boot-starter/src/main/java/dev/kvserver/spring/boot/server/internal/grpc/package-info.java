/** Internal: interceptors, services and the bridge to Spring's gRPC server. */
@NullMarked
package dev.kvserver.spring.boot.server.internal.grpc;

import org.jspecify.annotations.NullMarked;
