/**
 * A simulated StatefulSet of applications, which no operator helps. Start at
 * {@code StatefulSetTests} and {@code Events}. {@code DeploymentTests} runs the same load
 * on instances that share a database.
 */
@NullMarked
package dev.kvserver.statefulset;

import org.jspecify.annotations.NullMarked;
