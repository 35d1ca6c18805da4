/**
 * Internal: runs elections and the methods of the leader. Start with
 * {@code LeaderOnlyInterceptor}, and with {@code Job} for scheduled methods.
 */
@NullMarked
package dev.kvserver.spring.boot.internal.leader;

import org.jspecify.annotations.NullMarked;
