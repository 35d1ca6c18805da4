/**
 * The values that a server reports, for the actuator, the console and the command.
 */
@NullMarked
package dev.kvserver.server.internal.shared.report;

import org.jspecify.annotations.NullMarked;
