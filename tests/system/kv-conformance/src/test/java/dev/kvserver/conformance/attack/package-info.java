/** Attacks on a running server, which must not affect other clients. */
@NullMarked
package dev.kvserver.conformance.attack;

import org.jspecify.annotations.NullMarked;
