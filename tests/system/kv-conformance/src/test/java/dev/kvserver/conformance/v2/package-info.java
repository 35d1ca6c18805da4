/**
 * The v2 API: comparisons with an etcd that still has it, and its clients.
 */
@NullMarked
package dev.kvserver.conformance.v2;

import org.jspecify.annotations.NullMarked;
