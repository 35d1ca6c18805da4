/**
 * Compiles and runs the Kotlin examples of the manual.
 */
@NullMarked
package dev.kvserver.kotlin;

import org.jspecify.annotations.NullMarked;
