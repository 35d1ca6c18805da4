/**
 * The log in the format of etcd: a binding of SLF4J, and the outputs.
 * <p>
 * Internal: may change in every release.
 */
@NullMarked
package dev.kvserver.etcd.internal.log;

import org.jspecify.annotations.NullMarked;
