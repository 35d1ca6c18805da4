/** Internal: the starters' interfaces to the optional module {@code kv-spring-config}. */
@NullMarked
package dev.kvserver.spring.boot.internal.config;

import org.jspecify.annotations.NullMarked;
