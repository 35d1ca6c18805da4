/** Public: the configuration properties of the embedded server. */
@NullMarked
package dev.kvserver.spring.boot.server.properties;

import org.jspecify.annotations.NullMarked;
