/**
 * Public: the auto-configurations of the embedded server.
 * <ul>
 * <li>{@code KvServerAutoConfiguration} opens the server. It imports separate
 * configurations for the store, the interceptors, the keepalive policy, the gRPC
 * services, and the election and lock services.</li>
 * <li>{@code KvClientPortAutoConfiguration} serves these services on port 2379, together
 * with {@code /health}, {@code /version} and {@code /metrics}.</li>
 * <li>{@code KvApplicationGrpcServerAutoConfiguration} serves them on the application's
 * gRPC server, if a property asks for that.</li>
 * </ul>
 * The subpackages connect the server to the Actuator and to Spring Security, and keep
 * Spring Boot's gRPC starter from publishing services without the application's consent.
 */
@NullMarked
package dev.kvserver.spring.boot.server.autoconfigure;

import org.jspecify.annotations.NullMarked;
