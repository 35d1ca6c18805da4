/**
 * What a protobuf message of a client may contain when the server keeps it.
 * <p>
 * Internal: may change in every release.
 */
@NullMarked
package dev.kvserver.server.internal.support.proto;

import org.jspecify.annotations.NullMarked;
