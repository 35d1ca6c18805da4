/**
 * Types that all client features share: the entry, and the exception for write conflicts.
 * <p>
 * Public: applications may use these types.
 */
@NullMarked
package dev.kvserver.client.data;

import org.jspecify.annotations.NullMarked;
