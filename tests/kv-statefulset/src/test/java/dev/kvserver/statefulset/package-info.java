/**
 * A simulated StatefulSet of applications, which no operator helps. Start at
 * {@code StatefulSetTests} and {@code Events}.
 */
@NullMarked
package dev.kvserver.statefulset;

import org.jspecify.annotations.NullMarked;
