/**
 * What a user interface needs to know beyond etcd's API: folders, search, history, leases
 * and queues, each within the ranges that the caller may read.
 * <p>
 * Internal: may change in every release.
 */
@NullMarked
package dev.kvserver.server.internal.service.inspect;

import org.jspecify.annotations.NullMarked;
