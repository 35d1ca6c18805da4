/** Public: the auto-configurations of the embedded server. */
@NullMarked
package dev.kvserver.spring.boot.server.autoconfigure;

import org.jspecify.annotations.NullMarked;
