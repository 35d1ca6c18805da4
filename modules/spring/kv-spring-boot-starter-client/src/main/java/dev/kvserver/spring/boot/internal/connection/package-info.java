/** Internal: creates clients from properties and service connections. */
@NullMarked
package dev.kvserver.spring.boot.internal.connection;

import org.jspecify.annotations.NullMarked;
