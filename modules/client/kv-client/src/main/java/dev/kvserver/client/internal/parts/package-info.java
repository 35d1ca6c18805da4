/** Internal: puts a client together. */
@NullMarked
package dev.kvserver.client.internal.parts;

import org.jspecify.annotations.NullMarked;
