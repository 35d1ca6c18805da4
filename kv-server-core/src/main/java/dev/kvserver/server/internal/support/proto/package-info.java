/**
 * Restricts the content of the client messages that the server retains.
 * <p>
 * Internal: may change in every release.
 */
@NullMarked
package dev.kvserver.server.internal.support.proto;

import org.jspecify.annotations.NullMarked;
