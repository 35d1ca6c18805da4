/**
 * Public: Spring's cache abstraction, with a copy in each instance that is invalidated
 * through the store.
 */
@NullMarked
package dev.kvserver.spring.cache;

import org.jspecify.annotations.NullMarked;
