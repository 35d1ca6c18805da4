/**
 * Offers an engine to clients: its gRPC services, their interceptors, and the HTTP
 * endpoints of the client port.
 * <p>
 * Start reading at {@code ClientPort} and {@code Services}.
 * <p>
 * The core takes a list of interceptors, and knows nothing of their origin.
 * {@code Services.interceptors} puts them before its own, on {@code ExtensionThreads} if
 * any may block. The client port, the gateway, the in-process port and
 * {@code ServiceDefinitions} all use that method. Built-in interceptors learn the user of
 * a call from its {@code CallerIdentity}, since they run before {@code AuthInterceptor}.
 * If an interceptor closes a call, {@code ClosedCallInterceptor} tells its service that
 * it was cancelled.
 * <p>
 * An eviction does not free what another thread still has. So {@code ExtensionThreads}
 * counts an ended call in the budget for requests until it lets go of it
 * ({@code CallMemory}), and large messages of all methods wait for that budget before
 * they are decompressed. A call that ends while it waits for its start is dropped.
 * <p>
 * Internal: may change in every release.
 */
@NullMarked
package dev.kvserver.server.internal.engine.serving;

import org.jspecify.annotations.NullMarked;
