/**
 * Key ranges and byte strings.
 * <p>
 * Internal: may change in every release.
 */
@NullMarked
package dev.kvserver.server.internal.store.key;

import org.jspecify.annotations.NullMarked;
