/**
 * Internal: the implementation of Spring's {@code Cache}, which combines all other parts.
 * Start reading at {@code CoherentCache}.
 */
@NullMarked
package dev.kvserver.spring.cache.internal.view;

import org.jspecify.annotations.NullMarked;
