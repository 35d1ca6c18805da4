/** Public: locks, semaphores, elections, counters and unique ids. */
@NullMarked
package dev.kvserver.client.concurrency;

import org.jspecify.annotations.NullMarked;
