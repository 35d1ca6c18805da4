/** Internal: the startup reports, warnings and failure messages. */
@NullMarked
package dev.kvserver.spring.boot.server.internal.diagnostics;

import org.jspecify.annotations.NullMarked;
