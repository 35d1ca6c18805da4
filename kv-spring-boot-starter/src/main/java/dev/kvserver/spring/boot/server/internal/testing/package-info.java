/** Internal: adapts the server to Spring's test framework, and to training runs. */
@NullMarked
package dev.kvserver.spring.boot.server.internal.testing;

import org.jspecify.annotations.NullMarked;
