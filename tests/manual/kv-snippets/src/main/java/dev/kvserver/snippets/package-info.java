/**
 * Compiles the Java snippets of the manual.
 */
@NullMarked
package dev.kvserver.snippets;

import org.jspecify.annotations.NullMarked;
