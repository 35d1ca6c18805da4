/** Atomic updates of one key, on which values, counters and rate limits are built. */
@NullMarked
package dev.kvserver.client.internal.update;

import org.jspecify.annotations.NullMarked;
