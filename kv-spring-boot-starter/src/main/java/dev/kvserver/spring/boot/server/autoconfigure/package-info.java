/**
 * Public: the auto-configurations of the embedded server.
 * <ul>
 * <li>{@code KvServerAutoConfiguration} opens the server. It imports separate
 * configurations for the store, the interceptors, the keepalive policy and the gRPC
 * services. The server itself creates these services, including Election and Lock, in its
 * class {@code Services}. {@code KvServerProperties} can turn those two off.</li>
 * <li>{@code KvClientPortAutoConfiguration} serves the services on port 2379, together
 * with the JSON gateway, {@code /health}, {@code /livez}, {@code /readyz},
 * {@code /version} and {@code /metrics}. The server creates these paths in its class
 * {@code Endpoints}, as {@code HttpProperties} asks.</li>
 * <li>{@code KvApplicationGrpcServerAutoConfiguration} serves them on the application's
 * gRPC server, if a property asks for that.</li>
 * </ul>
 * The subpackages connect the server to the Actuator and to Spring Security, and keep
 * Spring Boot's gRPC starter from publishing services without the application's consent.
 */
@NullMarked
package dev.kvserver.spring.boot.server.autoconfigure;

import org.jspecify.annotations.NullMarked;
