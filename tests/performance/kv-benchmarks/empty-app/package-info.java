/** The application whose start is measured with and without the starter. */
@NullMarked
package dev.kvserver.empty;

import org.jspecify.annotations.NullMarked;
