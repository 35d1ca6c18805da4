/**
 * Public: the auto-configurations that keep Spring Boot's gRPC starter, which is our
 * dependency, from changing an application that has not asked for it.
 */
@NullMarked
package dev.kvserver.spring.boot.server.autoconfigure.grpcstarter;

import org.jspecify.annotations.NullMarked;
