/** Internal: imports, checks and reloads configuration. */
@NullMarked
package dev.kvserver.spring.boot.internal.config;

import org.jspecify.annotations.NullMarked;
