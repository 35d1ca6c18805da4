/**
 * Internal: finds and calls listener methods.
 */
@NullMarked
package dev.kvserver.spring.boot.internal.listener;

import org.jspecify.annotations.NullMarked;
