/** Runs the same history on two servers and compares their responses. */
@NullMarked
package dev.kvserver.conformance.differential;

import org.jspecify.annotations.NullMarked;
