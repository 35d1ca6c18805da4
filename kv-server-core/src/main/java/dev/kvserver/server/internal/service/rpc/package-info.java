/**
 * What all gRPC services share: statuses, response headers and the memory of calls.
 * <p>
 * Internal: may change in every release.
 */
@NullMarked
package dev.kvserver.server.internal.service.rpc;

import org.jspecify.annotations.NullMarked;
