/**
 * Public: the auto-configurations that keep Spring Boot's gRPC starter from affecting an
 * application that has not asked for a gRPC server. The gRPC starter is on the class path
 * because the KV starter depends on it.
 */
@NullMarked
package dev.kvserver.spring.boot.server.autoconfigure.grpcstarter;

import org.jspecify.annotations.NullMarked;
