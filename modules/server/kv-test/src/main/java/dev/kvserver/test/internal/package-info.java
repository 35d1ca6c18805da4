/**
 * Internal: the server's class loader, and the types that the test and the isolated
 * server share. These types may only depend on the JDK.
 */
@NullMarked
package dev.kvserver.test.internal;

import org.jspecify.annotations.NullMarked;
