/**
 * The gRPC services. They validate requests, call the components below, and create
 * response headers. They have no state of their own, except that of open calls.
 * <p>
 * Internal: may change in every release.
 */
@NullMarked
package dev.kvserver.server.internal.service.rpc;

import org.jspecify.annotations.NullMarked;
