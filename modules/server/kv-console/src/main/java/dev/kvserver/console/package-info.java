/**
 * The console in the browser. Its pages are the resources in the folder {@code web}.
 * <p>
 * Public: applications may use these types.
 */
@NullMarked
package dev.kvserver.console;

import org.jspecify.annotations.NullMarked;
