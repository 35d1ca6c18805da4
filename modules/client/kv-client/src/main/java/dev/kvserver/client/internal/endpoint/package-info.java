/** Internal: the addresses of servers, and gRPC's name resolver for them. */
@NullMarked
package dev.kvserver.client.internal.endpoint;

import org.jspecify.annotations.NullMarked;
