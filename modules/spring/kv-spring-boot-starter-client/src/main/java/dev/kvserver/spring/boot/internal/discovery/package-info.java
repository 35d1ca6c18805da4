/** Internal: registers the application, and resolves gRPC services. */
@NullMarked
package dev.kvserver.spring.boot.internal.discovery;

import org.jspecify.annotations.NullMarked;
