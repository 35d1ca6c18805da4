/**
 * The effect of each method, and the interceptors that judge and log calls by it.
 * <p>
 * Internal: may change in every release.
 */
@NullMarked
package dev.kvserver.server.internal.service.guard;

import org.jspecify.annotations.NullMarked;
