/**
 * Offers an engine to clients: its gRPC services, their interceptors, and the HTTP
 * endpoints of the client port.
 * <p>
 * Start reading at {@code ClientPort} and {@code Services}.
 * <p>
 * The core takes a list of interceptors, and does not know where they come from. {@code
 * Services.interceptors} puts them before the server's own interceptors, and runs them on
 * {@code ExtensionThreads} if any of them may block. The client port, the gateway, the
 * in-process port and {@code ServiceDefinitions} all use that method. Built-in
 * interceptors learn the user of a call from its {@code CallerIdentity}, since they run
 * before {@code AuthInterceptor}. If an interceptor closes a call, {@code
 * ClosedCallInterceptor} tells the service that the call was canceled.
 * <p>
 * Evicting a client does not free memory that another thread still references. {@code
 * ExtensionThreads} therefore counts an ended call toward the request budget until it
 * releases the call ({@code CallMemory}), and large messages of all methods wait for that
 * budget before they are decompressed. A call that ends while it is still waiting to
 * start is dropped.
 * <p>
 * Internal: may change in every release.
 */
@NullMarked
package dev.kvserver.server.internal.engine.serving;

import org.jspecify.annotations.NullMarked;
