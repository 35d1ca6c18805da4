/**
 * The command {@code etcd}: flags, start and end.
 * <p>
 * Internal: may change in every release.
 */
@NullMarked
package dev.kvserver.etcd.internal;

import org.jspecify.annotations.NullMarked;
