/** Internal: operations on files that differ between operating systems. */
@NullMarked
package dev.kvserver.server.internal.shared.files;

import org.jspecify.annotations.NullMarked;
