/**
 * Auto-configuration for imported configuration.
 * <p>
 * Public: applications may name these types to order or exclude them.
 */
@NullMarked
package dev.kvserver.spring.config.autoconfigure;

import org.jspecify.annotations.NullMarked;
