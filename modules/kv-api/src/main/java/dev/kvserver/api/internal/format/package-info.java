/** Internal: which formats a release reads and writes, and how it rejects the others. */
@NullMarked
package dev.kvserver.api.internal.format;

import org.jspecify.annotations.NullMarked;
