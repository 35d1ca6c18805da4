/** Public: the auto-configurations of the client. */
@NullMarked
package dev.kvserver.spring.boot.autoconfigure;

import org.jspecify.annotations.NullMarked;
