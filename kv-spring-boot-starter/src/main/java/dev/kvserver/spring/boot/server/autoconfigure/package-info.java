/**
 * Public: the auto-configurations of the embedded server.
 * <ul>
 * <li>{@code KvServerAutoConfiguration} opens the server. It imports one configuration
 * each for the store, the interceptors, the keepalive policy and the gRPC services with
 * election and lock.</li>
 * <li>{@code KvClientPortAutoConfiguration} serves these services on port 2379, together
 * with {@code /health}, {@code /version} and {@code /metrics}.</li>
 * <li>{@code KvApplicationGrpcServerAutoConfiguration} serves them on the application's
 * gRPC server, if a property asks for that.</li>
 * </ul>
 * The subpackages connect the server to the Actuator and to Spring Security, and keep
 * Spring Boot's gRPC starter from publishing anything unasked.
 */
@NullMarked
package dev.kvserver.spring.boot.server.autoconfigure;

import org.jspecify.annotations.NullMarked;
