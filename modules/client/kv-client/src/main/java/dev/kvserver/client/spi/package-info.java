/** Public: the interface that connects a client to a tracing library. */
@NullMarked
package dev.kvserver.client.spi;

import org.jspecify.annotations.NullMarked;
