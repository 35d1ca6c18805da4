/** Public: configuration that is imported from the store. */
@NullMarked
package dev.kvserver.spring.config;

import org.jspecify.annotations.NullMarked;
