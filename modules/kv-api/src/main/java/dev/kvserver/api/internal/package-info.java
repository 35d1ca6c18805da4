/**
 * What the server and the client share. Internal.
 */
@NullMarked
package dev.kvserver.api.internal;

import org.jspecify.annotations.NullMarked;
