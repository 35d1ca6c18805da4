/**
 * What all features of the client share: an entry, and the conflict between its writers.
 * <p>
 * Public: applications may use these types.
 */
@NullMarked
package dev.kvserver.client.data;

import org.jspecify.annotations.NullMarked;
