/**
 * What the server, the client and the other modules share. Internal.
 */
@NullMarked
package dev.kvserver.api.internal;

import org.jspecify.annotations.NullMarked;
