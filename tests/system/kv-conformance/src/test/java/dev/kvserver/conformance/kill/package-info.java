/** Servers that are killed under load must not lose acknowledged writes. */
@NullMarked
package dev.kvserver.conformance.kill;

import org.jspecify.annotations.NullMarked;
