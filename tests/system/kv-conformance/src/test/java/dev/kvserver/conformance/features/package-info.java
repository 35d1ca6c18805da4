/** The gRPC features of grpc-go's examples that have no other tests. */
@NullMarked
package dev.kvserver.conformance.features;

import org.jspecify.annotations.NullMarked;
