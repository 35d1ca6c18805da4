/** Internal: observes the calls that the server receives. */
@NullMarked
package dev.kvserver.spring.boot.server.internal.observation;

import org.jspecify.annotations.NullMarked;
