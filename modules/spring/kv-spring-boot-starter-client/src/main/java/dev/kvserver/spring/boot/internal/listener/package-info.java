/**
 * Internal: finds and calls listener methods. Start reading at
 * {@code KvListenerLifecycle}, and at {@code LeaderListener} for those that only run in
 * the leader.
 */
@NullMarked
package dev.kvserver.spring.boot.internal.listener;

import org.jspecify.annotations.NullMarked;
