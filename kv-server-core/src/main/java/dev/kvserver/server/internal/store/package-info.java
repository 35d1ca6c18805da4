/**
 * The data: keys and their history, leases, users, and the files that contain them.
 * <p>
 * Internal: may change in every release.
 */
@NullMarked
package dev.kvserver.server.internal.store;

import org.jspecify.annotations.NullMarked;
