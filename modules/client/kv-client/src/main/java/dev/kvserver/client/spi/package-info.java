/** Public: what connects a client with a tracing library or another clock. */
@NullMarked
package dev.kvserver.client.spi;

import org.jspecify.annotations.NullMarked;
