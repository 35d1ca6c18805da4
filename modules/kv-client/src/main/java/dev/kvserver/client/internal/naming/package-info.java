/** Internal: gRPC's name resolver for registered services. */
@NullMarked
package dev.kvserver.client.internal.naming;

import org.jspecify.annotations.NullMarked;
