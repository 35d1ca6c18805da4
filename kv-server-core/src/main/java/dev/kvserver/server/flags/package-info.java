/**
 * The syntax of values that etcd's flags and the properties of the starter share: URLs,
 * lists of members and host names.
 * <p>
 * Public for the command and the starter, and not API.
 */
@NullMarked
package dev.kvserver.server.flags;

import org.jspecify.annotations.NullMarked;
