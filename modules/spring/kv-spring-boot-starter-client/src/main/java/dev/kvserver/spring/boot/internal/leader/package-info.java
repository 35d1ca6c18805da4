/**
 * Internal: runs elections and the methods of the leader. Start with
 * {@code LeaderOnlyInterceptor}.
 */
@NullMarked
package dev.kvserver.spring.boot.internal.leader;

import org.jspecify.annotations.NullMarked;
