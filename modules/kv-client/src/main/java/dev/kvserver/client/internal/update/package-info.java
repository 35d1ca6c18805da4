/** Internal: atomic updates of one key, for values, counters and rate limits. */
@NullMarked
package dev.kvserver.client.internal.update;

import org.jspecify.annotations.NullMarked;
