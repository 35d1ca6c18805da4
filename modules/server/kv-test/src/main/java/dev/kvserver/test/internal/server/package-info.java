/**
 * Internal: what runs inside the class loader of the server. The build moves this package
 * into a nested jar, so it is not on the class path of a test.
 */
@NullMarked
package dev.kvserver.test.internal.server;

import org.jspecify.annotations.NullMarked;
