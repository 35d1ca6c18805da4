/** An application that has the client starter, but not the server. */
@NullMarked
package dev.kvserver.clientonly;

import org.jspecify.annotations.NullMarked;
