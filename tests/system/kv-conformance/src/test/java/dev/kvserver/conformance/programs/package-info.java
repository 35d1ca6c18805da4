/**
 * Runs programs that were written for etcd on a store in PostgreSQL.
 */
@NullMarked
package dev.kvserver.conformance.programs;

import org.jspecify.annotations.NullMarked;
