/** Internal: the endpoints, health and information of the server. */
@NullMarked
package dev.kvserver.spring.boot.server.internal.actuator;

import org.jspecify.annotations.NullMarked;
