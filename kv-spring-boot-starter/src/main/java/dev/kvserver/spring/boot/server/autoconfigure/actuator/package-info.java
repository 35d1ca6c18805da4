/**
 * Public: the auto-configurations for the Actuator and Micrometer: health, info,
 * endpoints, meters and observations.
 */
@NullMarked
package dev.kvserver.spring.boot.server.autoconfigure.actuator;

import org.jspecify.annotations.NullMarked;
