/**
 * The syntax of values that etcd's flags and the properties of the starter share: URLs,
 * lists of members and host names.
 * <p>
 * Internal: may change in every release.
 */
@NullMarked
package dev.kvserver.server.internal.shared.flags;

import org.jspecify.annotations.NullMarked;
