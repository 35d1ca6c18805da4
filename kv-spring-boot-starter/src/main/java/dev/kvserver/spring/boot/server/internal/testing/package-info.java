/** Internal: adapts the server to the contexts of Spring's test framework. */
@NullMarked
package dev.kvserver.spring.boot.server.internal.testing;

import org.jspecify.annotations.NullMarked;
