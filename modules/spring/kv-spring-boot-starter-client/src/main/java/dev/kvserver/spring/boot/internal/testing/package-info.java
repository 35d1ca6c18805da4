/** Internal: adapts the client to the contexts of Spring's test framework. */
@NullMarked
package dev.kvserver.spring.boot.internal.testing;

import org.jspecify.annotations.NullMarked;
