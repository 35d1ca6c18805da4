/**
 * The values that a server reports, for the actuator, the console and the command.
 * <p>
 * Internal: may change in every release.
 */
@NullMarked
package dev.kvserver.server.internal.shared.report;

import org.jspecify.annotations.NullMarked;
