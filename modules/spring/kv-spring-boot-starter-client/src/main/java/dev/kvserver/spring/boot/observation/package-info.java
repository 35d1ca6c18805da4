/** Public: the contexts and conventions of the client's observations. */
@NullMarked
package dev.kvserver.spring.boot.observation;

import org.jspecify.annotations.NullMarked;
