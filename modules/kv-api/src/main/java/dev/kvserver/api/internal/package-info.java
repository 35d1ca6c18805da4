/**
 * Internal utilities shared by the server, the client and the other modules.
 * <p>
 * All modules build requests with {@code Requests} and {@code Keys}, and wrap stores with
 * {@code ForwardingKvStore}.
 * <p>
 * An expiring value's deadline is encoded in its lease id ({@code DeadlineLeases}). Every
 * reader therefore knows the deadline, and nothing has to be added to the value itself.
 */
@NullMarked
package dev.kvserver.api.internal;

import org.jspecify.annotations.NullMarked;
