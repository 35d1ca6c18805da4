/** Calls and outcomes as data that can be compared. */
@NullMarked
package dev.kvserver.conformance.grpc;

import org.jspecify.annotations.NullMarked;
