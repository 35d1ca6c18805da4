/**
 * The command {@code etcd}: flags, start and end.
 */
@NullMarked
package dev.kvserver.etcd;

import org.jspecify.annotations.NullMarked;
