/** The applications whose start and rates are measured. */
@NullMarked
package dev.kvserver.empty;

import org.jspecify.annotations.NullMarked;
