/** Public: the context and convention of the server's observations. */
@NullMarked
package dev.kvserver.spring.boot.server.observation;

import org.jspecify.annotations.NullMarked;
