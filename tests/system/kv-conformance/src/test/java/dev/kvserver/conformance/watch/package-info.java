/** Watch streams that record their responses. */
@NullMarked
package dev.kvserver.conformance.watch;

import org.jspecify.annotations.NullMarked;
