/**
 * What is derived from the options: the plan of the memory, and the members in DNS.
 * <p>
 * Internal: may change in every release.
 */
@NullMarked
package dev.kvserver.server.internal.shared.options;

import org.jspecify.annotations.NullMarked;
