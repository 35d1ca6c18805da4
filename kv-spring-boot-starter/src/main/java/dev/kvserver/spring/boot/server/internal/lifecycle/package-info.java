/** Internal: starts and stops the server with the application. */
@NullMarked
package dev.kvserver.spring.boot.server.internal.lifecycle;

import org.jspecify.annotations.NullMarked;
