/**
 * Internal: the code that runs inside the server's class loader. The build moves this
 * package into a nested jar, so it is not on the class path of a test.
 */
@NullMarked
package dev.kvserver.test.internal.server;

import org.jspecify.annotations.NullMarked;
