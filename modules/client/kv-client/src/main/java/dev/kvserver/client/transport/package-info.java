/** Public: the store of an external server, over gRPC. */
@NullMarked
package dev.kvserver.client.transport;

import org.jspecify.annotations.NullMarked;
