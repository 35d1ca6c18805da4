/**
 * Single cases on a real etcd and on the candidate, which random histories do not
 * contain.
 */
@NullMarked
package dev.kvserver.conformance.cases;

import org.jspecify.annotations.NullMarked;
