/** Public: auto-configuration for imported configuration. */
@NullMarked
package dev.kvserver.spring.config.autoconfigure;

import org.jspecify.annotations.NullMarked;
