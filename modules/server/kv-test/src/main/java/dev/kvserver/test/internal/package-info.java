/**
 * Internal: the class loader of the server, and the types that both of its sides share.
 * They may only use the JDK.
 */
@NullMarked
package dev.kvserver.test.internal;

import org.jspecify.annotations.NullMarked;
