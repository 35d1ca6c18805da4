/** Public: the configuration properties of the client. */
@NullMarked
package dev.kvserver.spring.boot.properties;

import org.jspecify.annotations.NullMarked;
