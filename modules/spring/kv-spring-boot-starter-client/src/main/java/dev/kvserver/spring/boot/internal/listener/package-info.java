/**
 * Internal: finds and calls listener methods.
 * <p>
 * A {@code KvQueueListener} method has a {@code QueueWorker} for each thread, and shares
 * {@code ListenerInvoker} with {@code KvListener}.
 */
@NullMarked
package dev.kvserver.spring.boot.internal.listener;

import org.jspecify.annotations.NullMarked;
