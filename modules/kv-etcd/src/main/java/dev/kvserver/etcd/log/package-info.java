/**
 * The log in the format of etcd: a binding of SLF4J, and the outputs.
 */
@NullMarked
package dev.kvserver.etcd.log;

import org.jspecify.annotations.NullMarked;
