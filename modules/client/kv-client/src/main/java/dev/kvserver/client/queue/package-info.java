/** Public: work queues. */
@NullMarked
package dev.kvserver.client.queue;

import org.jspecify.annotations.NullMarked;
