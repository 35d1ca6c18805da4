/** Internal: derives the server's options from properties and the platform. */
@NullMarked
package dev.kvserver.spring.boot.server.internal.options;

import org.jspecify.annotations.NullMarked;
