/** Public: access to an external server's store over gRPC. */
@NullMarked
package dev.kvserver.client.transport;

import org.jspecify.annotations.NullMarked;
