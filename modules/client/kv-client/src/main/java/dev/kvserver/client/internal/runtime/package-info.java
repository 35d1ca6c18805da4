/**
 * Internal: the time, the threads, the life cycle and the tracing of a client.
 * <p>
 * The client depends on no tracing library, since the command also uses the client. With
 * a {@code KvTracer}, which the starter implements with observations
 * ({@code ObservationTracer}), the {@code ClientStore} adds spans. Work that the client
 * does by itself uses the {@code background()} view of a reader or a writer, which starts
 * no traces.
 */
@NullMarked
package dev.kvserver.client.internal.runtime;

import org.jspecify.annotations.NullMarked;
