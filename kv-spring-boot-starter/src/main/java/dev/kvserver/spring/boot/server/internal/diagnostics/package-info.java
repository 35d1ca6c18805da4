/** Internal: the reports, warnings and failure messages of the start. */
@NullMarked
package dev.kvserver.spring.boot.server.internal.diagnostics;

import org.jspecify.annotations.NullMarked;
