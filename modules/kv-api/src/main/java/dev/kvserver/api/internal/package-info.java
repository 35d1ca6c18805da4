/**
 * What the server, the client and the other modules share. Internal.
 * <p>
 * All modules build requests with {@code Requests} and {@code Keys}, and wrap stores with
 * {@code ForwardingKvStore}.
 * <p>
 * The deadline of an expiring value is in the id of its lease ({@code DeadlineLeases}),
 * so each reader knows it, and the value stays plain.
 */
@NullMarked
package dev.kvserver.api.internal;

import org.jspecify.annotations.NullMarked;
