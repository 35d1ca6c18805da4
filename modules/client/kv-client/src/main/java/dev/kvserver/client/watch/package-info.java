/** Public: watch requests, events and listeners. */
@NullMarked
package dev.kvserver.client.watch;

import org.jspecify.annotations.NullMarked;
