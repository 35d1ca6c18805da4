/**
 * Fuzz tests. Start reading at {@link dev.kvserver.fuzz.FuzzTarget}. A target that needs
 * the internals of a format is in the package of that format.
 */
@NullMarked
package dev.kvserver.fuzz;

import org.jspecify.annotations.NullMarked;
