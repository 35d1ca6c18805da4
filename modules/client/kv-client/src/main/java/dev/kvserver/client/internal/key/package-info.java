/**
 * The rules for the keys of all features: their names and their formats.
 * <p>
 * Internal: may change in every release.
 */
@NullMarked
package dev.kvserver.client.internal.key;

import org.jspecify.annotations.NullMarked;
