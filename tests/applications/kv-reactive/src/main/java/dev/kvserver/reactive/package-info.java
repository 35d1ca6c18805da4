/** Tests of a WebFlux application whose event loops must never wait. */
@NullMarked
package dev.kvserver.reactive;

import org.jspecify.annotations.NullMarked;
