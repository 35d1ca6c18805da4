/** Public: the requests, events and listeners of watches. */
@NullMarked
package dev.kvserver.client.watch;

import org.jspecify.annotations.NullMarked;
