/** Internal: provides the embedded server to the client starter. */
@NullMarked
package dev.kvserver.spring.boot.server.internal.embedded;

import org.jspecify.annotations.NullMarked;
