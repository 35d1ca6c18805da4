/** Internal: publishes the server's metrics as meters. */
@NullMarked
package dev.kvserver.spring.boot.server.internal.metrics;

import org.jspecify.annotations.NullMarked;
