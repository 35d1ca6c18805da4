/**
 * etcd's services. They check a request, pass it to the replication layer or read the
 * store, and build the response.
 * <p>
 * Internal: may change in every release.
 */
@NullMarked
package dev.kvserver.server.internal.service;

import org.jspecify.annotations.NullMarked;
