/** Internal: the endpoint, health and meters of the client. */
@NullMarked
package dev.kvserver.spring.boot.internal.actuator;

import org.jspecify.annotations.NullMarked;
