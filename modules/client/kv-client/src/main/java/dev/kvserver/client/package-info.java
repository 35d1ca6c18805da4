/** Public: the client for applications, on an embedded or an external store. */
@NullMarked
package dev.kvserver.client;

import org.jspecify.annotations.NullMarked;
