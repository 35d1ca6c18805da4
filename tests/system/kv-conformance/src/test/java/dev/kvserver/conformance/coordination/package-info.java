/**
 * Elections and locks with many clients: the same histories on a real etcd and on the
 * candidate, and mutual exclusion when clients and connections fail.
 */
@NullMarked
package dev.kvserver.conformance.coordination;

import org.jspecify.annotations.NullMarked;
