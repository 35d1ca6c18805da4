/**
 * Service providers that other libraries load.
 * <p>
 * Internal: may change in every release.
 */
@NullMarked
package dev.kvserver.spring.cache.internal;

import org.jspecify.annotations.NullMarked;
