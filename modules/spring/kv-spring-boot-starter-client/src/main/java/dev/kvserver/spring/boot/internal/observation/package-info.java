/** Internal: observes requests, locks and listeners. */
@NullMarked
package dev.kvserver.spring.boot.internal.observation;

import org.jspecify.annotations.NullMarked;
