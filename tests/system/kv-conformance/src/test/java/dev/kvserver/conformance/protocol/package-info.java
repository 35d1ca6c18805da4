/** The official test programs of HTTP/2 and gRPC on the client port. */
@NullMarked
package dev.kvserver.conformance.protocol;

import org.jspecify.annotations.NullMarked;
